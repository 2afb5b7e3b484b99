using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The clock that measures a vnode's retention, and the brake that protects it from a wrong system time. Each
/// move of the floors updates it, so all replicas agree on it.</summary>
/// <remarks>A floor never falls, because merges have dropped the rows below it. So if the system time steps far
/// back, this clock continues from its last value, and stays ahead. See docs/adr/0054-retention-over-years.md.
/// </remarks>
/// <param name="MovedAt">The timestamp of the last move of the floors.</param>
/// <param name="Reached">The value of this clock after that move.</param>
/// <param name="BrakeMs">How long the clock must still run without a step before the floors may catch up.</param>
internal readonly record struct RetentionClock(UnixMs MovedAt, UnixMs Reached, long BrakeMs)
{
    /// <summary>Under the brake, one command raises a floor by at most this time, in ms. Leaders propose one every ten
    /// minutes, so a longer gap between two of them is a stop or a step of the clock.</summary>
    public const long StepMsMax = 3_600_000;

    /// <summary>How long the brake holds after a stop or a step, in ms.</summary>
    public const long SteadyMs = 2 * 3_600_000;

    /// <summary>If the clock is behind by at most this time, the floors wait for it.</summary>
    private const long WaitMsMax = 24 * 3_600_000;

    /// <summary>One move shortens the brake by at most this time, so that a few small steps cannot end it.</summary>
    private const long CountedMsMax = 15 * 60_000;

    public static RetentionClock Read(ref ByteReader reader) => new(reader.Time(), reader.Time(), reader.VarI64());

    /// <summary>Returns this clock's value at a command's timestamp. The two are usually equal.</summary>
    public UnixMs At(UnixMs time)
    {
        var own = Reached + Math.Clamp(time - MovedAt, 0, StepMsMax);
        return own - time > WaitMsMax ? own : time;
    }

    /// <summary>Returns how long the brake still applies at a command's timestamp, in ms.</summary>
    public long BrakeMsAt(UnixMs time)
    {
        var passedMs = time - MovedAt;
        var isStep = passedMs is > StepMsMax or < -FinishedBuckets.MinuteMs;
        return isStep ? SteadyMs : Math.Max(0, BrakeMs - Math.Clamp(passedMs, 0, CountedMsMax));
    }

    public void Write(ByteWriter writer)
    {
        writer.VarI64(MovedAt.Value);
        writer.VarI64(Reached.Value);
        writer.VarI64(BrakeMs);
    }
}
