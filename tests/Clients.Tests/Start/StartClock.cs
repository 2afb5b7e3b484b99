namespace TimeMachine.Clients.Tests.Start;

/// <summary>Shows the time of a cluster, plus what the test has skipped. Short pauses end almost at once, and time
/// limits never do.</summary>
internal sealed class StartClock(TimeProvider cluster) : TimeProvider
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private long _skippedTicks;
    private int _pauseCount;

    /// <summary>The number of pauses between two looks at the jobs of the start.</summary>
    public int PauseCount => _pauseCount;

    /// <summary>Whether a wait for <see cref="ApplicationStart.Patience"/> is short too.</summary>
    public bool IsImpatient { get; init; }

    public void Skip(TimeSpan time) => Interlocked.Add(ref _skippedTicks, time.Ticks);

    public override DateTimeOffset GetUtcNow() => cluster.GetUtcNow().AddTicks(Interlocked.Read(ref _skippedTicks));

    public override long GetTimestamp() => 0;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime == Pause)
        {
            Interlocked.Increment(ref _pauseCount);
        }

        var isShort = dueTime >= TimeSpan.Zero
            && (dueTime <= Pause || (IsImpatient && dueTime == ApplicationStart.Patience));
        return System.CreateTimer(callback, state, isShort ? Tick : Timeout.InfiniteTimeSpan, period);
    }
}
