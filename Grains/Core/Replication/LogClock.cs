namespace TimeMachine.Core.Replication;

/// <summary>A clock that advances only by the timestamps of commands, so that all replicas agree on it. It is used only
/// to measure ages. After a wrong timestamp in the log, it neither jumps far ahead nor stands still.</summary>
/// <param name="Now">The time. It never decreases, and its origin is arbitrary.</param>
/// <param name="Last">The timestamp of the last command that moved the clock.</param>
public readonly record struct LogClock(MonoMs Now, UnixMs Last)
{
    /// <summary>The most that one command advances the clock, in ms. It is long enough for a remembered request to age
    /// out during one pause, and it limits the effect of a timestamp that is days ahead.</summary>
    public const int PauseMsMax = 120_000;

    /// <summary>Returns the clock after a command. A command without a timestamp does not move it, nor does a slightly
    /// older one from an earlier leader.</summary>
    public LogClock After(UnixMs time)
    {
        var passedMs = time - Last;
        return time != default && passedMs is > 0 or < -PauseMsMax
            ? new LogClock(Now + Math.Clamp(passedMs, 0, PauseMsMax), time)
            : this;
    }
}
