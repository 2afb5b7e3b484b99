using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Losses;

/// <summary>What a group has lost and when, and which backups have filled those losses. It is immutable.</summary>
/// <remarks>A missing row may have been lost, or deleted on purpose. Only this list tells the two apart. At its limits
/// it covers more keys, and never fewer. Format: docs/formats/keyspace.md.</remarks>
public sealed class LossList : IAnswerBody
{
    /// <summary>With more losses, the two oldest are joined.</summary>
    public const int LossesMax = 16;

    /// <summary>With more ranges in all losses together, neighbours are joined.</summary>
    public const int RangesMax = 256;

    public static readonly LossList Empty = new([]);

    private readonly List<Loss> _losses;

    private LossList(List<Loss> losses) => _losses = losses;

    /// <summary>When each loss was recorded, in ms since 1970.</summary>
    public IReadOnlyList<long> TimesMs => _losses.ConvertAll(static loss => loss.Time.Value);

    internal static LossList Read(ref ByteReader reader)
    {
        var losses = new List<Loss>();
        for (var count = reader.VarInt(LossesMax); count > 0 && !reader.Failed; count--)
        {
            losses.Add(Loss.Read(ref reader));
        }

        return new LossList(losses);
    }

    internal LossList With(UnixMs time, IEnumerable<KeyRange> ranges)
    {
        List<Loss> losses = [.. _losses, new Loss(time, KeyRange.Cover(ranges, RangesMax), [])];
        losses.RemoveAll(static loss => loss.Ranges.Count == 0);
        if (losses.Count > LossesMax)
        {
            losses[1] = losses[0].JoinedWith(losses[1]);
            losses.RemoveAt(0);
        }

        LimitRanges(losses);
        return new LossList(losses);
    }

    /// <summary>Returns the list after a backup has filled all that it can.</summary>
    internal LossList ClosedTo(FillSource source) => new(_losses.ConvertAll(loss => loss.ClosedTo(source)));

    public LossState StateFor(FillSource source)
    {
        if (_losses.Exists(loss => loss.IsOpenTo(source)))
        {
            return LossState.Open;
        }

        if (_losses.Exists(loss => loss.Time > source.BegunAt))
        {
            return LossState.Filled;
        }

        return _losses.Count > 0 ? LossState.Earlier : LossState.None;
    }

    /// <summary>Returns whether a backup may write a job, schedule or lane that is missing.</summary>
    public bool MayFill(FillSource source, byte space, JobKey key)
    {
        byte[] rowKey = [space, .. key.Bytes];
        var ofDatabase = source with { Database = key.Database };
        return _losses.Exists(loss => loss.IsOpenTo(ofDatabase) && loss.Contains(rowKey));
    }

    public void Write(ByteWriter writer)
    {
        writer.VarInt(_losses.Count);
        _losses.ForEach(loss => loss.Write(writer));
    }

    /// <summary>Lowers the number of ranges that one loss may have, until all of them fit.</summary>
    private static void LimitRanges(List<Loss> losses)
    {
        var shareMax = RangesMax;
        while (CountRanges(losses, shareMax) > RangesMax)
        {
            shareMax--;
        }

        for (var i = 0; i < losses.Count; i++)
        {
            losses[i] = losses[i] with { Ranges = KeyRange.Cover(losses[i].Ranges, shareMax) };
        }
    }

    private static int CountRanges(List<Loss> losses, int shareMax)
    {
        var count = 0;
        foreach (var loss in losses)
        {
            count += Math.Min(loss.Ranges.Count, shareMax);
        }

        return count;
    }
}
