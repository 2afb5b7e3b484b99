using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Losses;

/// <summary>The rows that a recovery or a repair may have lost.</summary>
/// <param name="Time">When the loss was recorded.</param>
/// <param name="Ranges">The keys of the rows.</param>
/// <param name="Fills">The backups that have filled this loss, oldest fill first.</param>
internal sealed record Loss(UnixMs Time, List<KeyRange> Ranges, List<FillSource> Fills)
{
    /// <summary>With more fills, the oldest is forgotten, and its backup can fill the loss again.</summary>
    public const int FillsMax = 64;

    public static Loss Read(ref ByteReader reader)
    {
        var loss = new Loss(reader.Time(), [], []);
        for (var count = reader.VarInt(LossList.RangesMax); count > 0 && !reader.Failed; count--)
        {
            loss.Ranges.Add(KeyRange.Read(ref reader));
        }

        for (var count = reader.VarInt(FillsMax); count > 0 && !reader.Failed; count--)
        {
            loss.Fills.Add(FillSource.Read(ref reader));
        }

        return loss;
    }

    public bool IsOpenTo(FillSource source) => Time > source.BegunAt && !Fills.Exists(fill => fill.Covers(source));

    public bool Contains(ReadOnlySpan<byte> key)
    {
        foreach (var range in Ranges)
        {
            if (range.Contains(key))
            {
                return true;
            }
        }

        return false;
    }

    public Loss ClosedTo(FillSource source) =>
        IsOpenTo(source) ? this with { Fills = [.. Fills[Math.Max(0, Fills.Count + 1 - FillsMax)..], source] } : this;

    /// <summary>Returns the union of two losses.</summary>
    public Loss JoinedWith(Loss other) => new(
        UnixMs.Max(Time, other.Time),
        KeyRange.Cover([.. Ranges, .. other.Ranges], LossList.RangesMax),
        Fills.FindAll(other.Fills.Contains));

    public void Write(ByteWriter writer)
    {
        writer.VarI64(Time.Value);
        writer.VarInt(Ranges.Count);
        Ranges.ForEach(range => range.Write(writer));
        writer.VarInt(Fills.Count);
        Fills.ForEach(fill => fill.Write(writer));
    }
}
