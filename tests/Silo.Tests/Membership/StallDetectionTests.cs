using System.Collections.Concurrent;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Membership;

[Extended]
public sealed class StallDetectionTests
{
    [Fact]
    public async Task Orleans_detects_stalls_with_one_timer_which_has_our_period()
    {
        using var place = new NodePlace();
        var time = new DetectorTime();

        await using var node = new RunningNode(place, time);
        await node.WaitUntilReadyAsync();

        // A disposed timer refuses any change.
        var running = time.Timers.Where(static made => made.Timer.Change(made.Period, made.Period));
        Assert.Equal([StallDetection.Period], running.Select(static made => made.Period));
    }

    /// <summary>Records the timers of Orleans' stall detectors.</summary>
    private sealed class DetectorTime : TimeProvider
    {
        public ConcurrentQueue<(ITimer Timer, TimeSpan Period)> Timers { get; } = new();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (state?.GetType().Name == "ThreadPoolStallDetector")
            {
                Timers.Enqueue((timer, period));
            }

            return timer;
        }
    }
}
