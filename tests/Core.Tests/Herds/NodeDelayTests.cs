using TimeMachine.Core.Tests.Triggering;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Herds;

/// <summary>A node is unready if it has delayed jobs. The time that they have waited for their route does not count.
/// </summary>
public sealed class NodeDelayTests
{
    private const int JobCount = 2_000;
    private const int ResumeAtMs = 30_000;

    private readonly TriggerRig _rig = new();

    public NodeDelayTests()
    {
        _rig.PutRoute("r", static route => route with { IsPaused = true });
        _rig.Elect(0);
        for (var i = 0; i < JobCount; i++)
        {
            _rig.Create($"{i}", triggerAt: 1_000);
        }

        _rig.RunTo(ResumeAtMs);
        _rig.ScanMs = static () => 20;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pause_does_not_count_against_the_node_that_sends_the_backlog(bool isLeaderNew)
    {
        Resume();
        if (isLeaderNew)
        {
            _rig.Elect(1);
        }

        Assert.Equal(0, LongestDelayMsDuring(10_000));
        Assert.Equal(JobCount, _rig.Arrivals.Count);
    }

    [Fact]
    public void A_new_leader_that_cannot_read_the_backlog_delays_it_from_then_on()
    {
        _rig.ScanMs = static () => 600_000;

        Resume();
        _rig.Elect(1);
        _rig.RunTo(ResumeAtMs + 8_000);

        Assert.InRange(_rig.Engine.FindLate().OldestOfNodeMs, 7_000, 8_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_read_that_was_given_up_during_a_pause_stops_counting(bool isResumed)
    {
        _rig.ScanMs = static () => 600_000;
        Resume();
        _rig.RunTo(ResumeAtMs + 100);

        _rig.PutRoute("r", static route => route with { IsPaused = true });
        _rig.RunTo(ResumeAtMs + 30_000);
        _rig.ScanMs = static () => 20;
        _rig.PutRoute("r", route => route with { IsPaused = !isResumed });

        Assert.Equal(0, LongestDelayMsDuring(2_000));
    }

    [Fact]
    public void A_backlog_that_cannot_be_read_after_a_resume_counts_as_delayed_without_a_gap()
    {
        _rig.ScanMs = static () => 600_000;

        Resume();

        for (var ms = 2_000; ms < 35_000; ms += 10)
        {
            _rig.RunTo(ResumeAtMs + ms);
            var late = _rig.Engine.FindLate();
            Assert.InRange(late.OldestOfNodeMs, ms - 1_000, ms);
            Assert.Equal(0, late.CountOf(LateReason.Paused));
        }
    }

    [Fact]
    public void Ending_the_backlog_of_a_deleted_route_is_no_delay()
    {
        _rig.ScanMs = static () => 500;

        _rig.RemoveRoute("r");

        Assert.Equal(0, LongestDelayMsDuring(new TriggerOptions().RouteGoneMs + 20_000));
        Assert.Empty(_rig.Engine.FindLate().ByRoute);
    }

    [Theory]
    [InlineData(200, 0, 0)]
    [InlineData(8_000, 7_000, 8_000)]
    public void A_log_that_refuses_claims_delays_the_backlog_from_then_on(int forMs, int delayMsMin, int delayMsMax)
    {
        _rig.IsRefused = static () => true;

        Resume();

        Assert.InRange(LongestDelayMsDuring(forMs), delayMsMin, delayMsMax);
    }

    [Fact]
    public void A_new_job_that_is_on_time_does_not_hide_the_delay_of_older_ones()
    {
        var rig = RigWithUnreadableJobs();

        rig.RunTo(8_000);
        rig.Create("new", triggerAt: 8_500);
        rig.RunTo(9_000);

        Assert.Contains(rig.Arrivals, arrival => arrival.Job == "new");
        Assert.InRange(rig.Engine.FindLate().OldestOfNodeMs, 7_000, 8_000);
    }

    [Theory]
    [InlineData(9_000)]
    [InlineData(33_000)]
    public void A_route_that_was_just_blocked_does_not_hide_a_read_that_hangs(int atMs)
    {
        var rig = RigWithUnreadableJobs();
        rig.RunTo(atMs - 500);

        rig.PutRoute("r", static route => route with { IsPaused = true });
        rig.Create("new", triggerAt: atMs - 400);
        rig.RunTo(atMs - 200);
        rig.PutRoute("r", static route => route with { IsPaused = false });
        rig.RunTo(atMs);

        Assert.InRange(rig.Engine.FindLate().OldestOfNodeMs, atMs - 2_000, atMs - 1_000);
    }

    private static TriggerRig RigWithUnreadableJobs()
    {
        var rig = new TriggerRig(options: new() { RouteArmedMax = 4 });
        rig.PutRoute("r");
        rig.Elect(0);
        rig.RunTo(500);
        rig.ScanMs = static () => 600_000;

        // Most of these jobs do not fit into memory, and cannot be read again.
        for (var i = 0; i < 200; i++)
        {
            rig.Create($"{i}", triggerAt: 1_000);
        }

        return rig;
    }

    private long LongestDelayMsDuring(int ms)
    {
        var longestMs = 0L;
        for (var i = 0; i < ms; i++)
        {
            _rig.RunTo(_rig.Now + 1);
            longestMs = Math.Max(longestMs, _rig.Engine.FindLate().OldestOfNodeMs);
        }

        return longestMs;
    }

    private void Resume() => _rig.PutRoute("r", static route => route with { IsPaused = false });
}
