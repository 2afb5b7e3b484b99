using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>The limits of a lane. On a job, the default value means that it has no lane.</summary>
/// <param name="Concurrency">The number of places: 1 to <see cref="ConcurrencyMax"/>.</param>
/// <param name="GapMs">The least time from the end of an attempt to the next start. It needs a single place.</param>
public readonly record struct LaneTerms(int Concurrency, long GapMs = 0)
{
    public const int ConcurrencyMax = 64;

    /// <summary>The longest gap: 30 days.</summary>
    public const long GapMsMax = 2_592_000_000;

    /// <summary>One place, and no gap.</summary>
    public static LaneTerms Default { get; } = new(Concurrency: 1);

    public bool IsSet => Concurrency > 0;

    internal static LaneTerms ReadOptional(ref ByteReader reader) => reader.Bool() ? Read(ref reader) : default;

    internal void WriteOptional(ByteWriter writer)
    {
        writer.Bool(IsSet);
        if (IsSet)
        {
            Write(writer);
        }
    }

    internal void Write(ByteWriter writer)
    {
        writer.VarInt(Concurrency);
        writer.VarI64(GapMs);
    }

    internal static LaneTerms Read(ref ByteReader reader)
    {
        var terms = new LaneTerms(reader.VarInt(ConcurrencyMax), reader.VarI64());
        if (!terms.IsSet || terms.GapMs is < 0 or > GapMsMax || terms is { Concurrency: > 1, GapMs: > 0 })
        {
            reader.Fail();
        }

        return terms;
    }
}
