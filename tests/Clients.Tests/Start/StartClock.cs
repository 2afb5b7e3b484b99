using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>Shows the time of a cluster, plus what the test has skipped. Short pauses end almost at once, and longer
/// ones only when the test skips them.</summary>
internal sealed class StartClock(TimeProvider cluster) : TimeProvider
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);
    private readonly FakeTimeProvider _skipped = new();

    public void Skip(TimeSpan time) => _skipped.Advance(time);

    public override DateTimeOffset GetUtcNow() => cluster.GetUtcNow() + (_skipped.GetUtcNow() - _skipped.Start);

    public override long GetTimestamp() => 0;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        dueTime >= TimeSpan.Zero && dueTime <= PauseMax
            ? System.CreateTimer(callback, state, Tick, period)
            : _skipped.CreateTimer(callback, state, dueTime, period);
}
