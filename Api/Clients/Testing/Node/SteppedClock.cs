using TimeMachine.Core.Loop;

namespace TimeMachine.Testing.Node;

/// <summary>The node's clocks. Both follow the test's clock, but the monotonic one can also run ahead. So the node can
/// wait for its own timers, as in an election, while the test's time stands still.</summary>
internal sealed class SteppedClock(TimeProvider time) : INodeClock
{
    private long _aheadMs = 1 - time.GetUtcNow().ToUnixTimeMilliseconds();

    public MonoMs Now => Sample().Mono;

    public (MonoMs Mono, UnixMs Wall) Sample()
    {
        var wallMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        return (new MonoMs(wallMs + _aheadMs), new UnixMs(wallMs));
    }

    public void RunAheadTo(MonoMs at) => _aheadMs += Math.Max(1, at - Now);

    /// <summary>Returns the test's time at which a monotonic time begins; at least the next millisecond.</summary>
    public DateTimeOffset TimeOf(MonoMs at) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(at.Value, Now.Value + 1) - _aheadMs);
}
