namespace TimeMachine.Simulation.Front;

/// <summary>The time of a thread that is held up between any two readings, as on a busy machine.</summary>
internal sealed class StallingTime(TimeProvider time) : TimeProvider
{
    private const int StallMs = 60;
    private long _stalled;

    public override long TimestampFrequency => time.TimestampFrequency;

    public override long GetTimestamp()
    {
        _stalled += TimestampFrequency * StallMs / 1_000;
        return time.GetTimestamp() + _stalled;
    }

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(callback, state, dueTime, period);
}
