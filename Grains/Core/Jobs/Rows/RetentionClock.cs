using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The time by which a vnode removes finished jobs. It usually equals the time of the commands.</summary>
/// <remarks>The leader raises the floors every ten minutes, and merges then drop the rows below them for good. So this
/// clock protects the floors from a wrong system time in two ways:
/// <list type="bullet">
/// <item>After a step or a stop, a brake limits how fast the floors rise, until the time has run steadily.</item>
/// <item>After a step back of over a day, this clock continues from its last value, and stays ahead.</item>
/// </list>
/// See docs/adr/0054-retention-over-years.md.</remarks>
/// <param name="MovedAt">The time of the last command that moved the floors.</param>
/// <param name="Reached">The value of this clock after that command.</param>
/// <param name="BrakeMs">How long the time must still run steadily before the brake ends, in ms.</param>
internal readonly record struct RetentionClock(UnixMs MovedAt, UnixMs Reached, long BrakeMs)
{
    /// <summary>A longer gap between two moves counts as a step or a stop, in ms. Under the brake, one move raises a
    /// floor by at most this time.</summary>
    public const long StepMsMax = 3_600_000;

    /// <summary>How long the brake lasts after a step or a stop, in ms.</summary>
    public const long SteadyMs = 2 * 3_600_000;

    /// <summary>This clock follows a step back of up to this size, in ms. The floors then wait for it.</summary>
    private const long FollowedMsMax = 24 * 3_600_000;

    /// <summary>One move shortens the brake by at most this time, so that a few small steps cannot end it.</summary>
    private const long CountedMsMax = 15 * 60_000;

    public static RetentionClock Read(ref ByteReader reader) => new(reader.Time(), reader.Time(), reader.VarI64());

    /// <summary>Returns this clock's value at the time of a command.</summary>
    public UnixMs At(UnixMs time)
    {
        var continued = Reached + Math.Clamp(time - MovedAt, 0, StepMsMax);
        var isFarBehind = continued - time > FollowedMsMax;
        return isFarBehind ? continued : time;
    }

    /// <summary>Returns how long the brake still lasts at the time of a command, in ms.</summary>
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
