using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

public sealed class LoneSleepTests
{
    private const long YearMs = 366L * 24 * SleepingNode.HourMs;

    [Fact]
    public void A_node_that_others_may_join_wakes_at_most_three_times_in_two_seconds_and_its_routes_stay_confirmed()
    {
        var node = new SleepingNode(isAlone: false) { WakeCount = 0 };
        var end = node.Now + 60_000;

        node.RunUntil(() =>
        {
            Assert.True(node.Core.Gate.IsConfirmed(node.Core.NextDeadline(node.Now) + 900));
            return node.Now >= end;
        });

        Assert.InRange(node.WakeCount, 60, 90);
    }

    [Fact]
    public void A_node_that_stays_alone_runs_at_most_twelve_turns_a_minute_and_its_routes_stay_confirmed()
    {
        var node = new SleepingNode(isAlone: true) { WakeCount = 0 };
        var end = node.Now + 300_000;

        node.RunUntil(() =>
        {
            Assert.True(node.Core.Gate.IsConfirmed(node.Now));
            return node.Now >= end;
        });

        Assert.InRange(node.WakeCount, 30, 60);
    }

    [Theory]
    [InlineData(false, 100)]
    [InlineData(false, 45_678)]
    [InlineData(false, 123_456)]
    [InlineData(true, 100)]
    [InlineData(true, 45_678)]
    [InlineData(true, 123_456)]
    public void A_job_after_an_idle_time_is_claimed_just_before_its_time(bool isAlone, int delayMs)
    {
        var node = new SleepingNode(isAlone);
        var dueAt = node.Now + delayMs;
        node.Create("late", delayMs, NodeWorld.Mail);

        node.RunUntil(() => node.Node.Sends.Count > 0);

        Assert.InRange(dueAt - node.Now, 0, NodeWorld.Options.Trigger.ClaimLeadMs);
    }

    [Theory]
    [InlineData(8_000)]
    [InlineData(45_678)]
    [InlineData(123_456)]
    public void A_worker_that_has_waited_through_a_rest_gets_its_job_on_time(int delayMs)
    {
        var node = new SleepingNode(isAlone: true);
        var dueAt = node.Now + delayMs;
        node.Create("late", delayMs, SleepingNode.Work);

        node.RunUntil(() => node.IsAnswered(node.Poll));

        Assert.Equal(dueAt, node.Now);
    }

    [Fact]
    public void A_job_of_a_limited_route_is_on_time_after_a_rest()
    {
        var node = new SleepingNode(isAlone: true);
        var limited = NodeWorld.ARoute() with { Key = RouteKey.Of("shop", "slow"), RatePerSecond = 5, Concurrency = 1 };
        node.Call(GroupId.System, new SystemCall(NodeWorld.Put(4) with { Route = limited }));
        var dueAt = node.Now + 234_567;
        node.Create("late", 234_567, limited.Key);

        node.RunUntil(() => node.Node.Sends.Count > 0);

        Assert.InRange(dueAt - node.Now, 0, NodeWorld.Options.Trigger.ClaimLeadMs);
    }

    [Fact]
    public void A_node_that_rests_accepts_a_poll_before_its_next_turn()
    {
        var node = new SleepingNode(isAlone: true);
        var end = node.Now + 9_000;
        node.RunUntil(() => node.Now >= end);

        var poll = node.Pull();
        node.Run(1);

        Assert.False(node.IsAnswered(poll));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Schedules_follow_a_step_of_the_clock_within_a_second(bool isAlone)
    {
        var node = new SleepingNode(isAlone);
        var steppedAt = node.Now;

        node.Node.WallErrorMs = YearMs;
        node.SleepUntil(() => node.Core.Tally.OccurrenceCount > 0);

        Assert.InRange(node.Now - steppedAt, 0, 1_200);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(-100)]
    [InlineData(590_000)]
    [InlineData(-590_000)]
    public void A_job_follows_a_step_of_the_clock_during_a_rest(int stepMs)
    {
        var node = new SleepingNode(isAlone: true);
        var dueAt = node.Now + 600_000;
        node.Create("late", 600_000, NodeWorld.Mail);
        node.Run(7_000);

        node.Node.WallErrorMs = stepMs;
        node.SleepUntil(() => node.Node.Sends.Count > 0);

        Assert.InRange(dueAt - stepMs - node.Now, 0, NodeWorld.Options.Trigger.ClaimLeadMs);
    }

    [Fact]
    public void A_node_does_not_rest_while_a_sync_is_open()
    {
        var node = new SleepingNode(isAlone: true);
        node.Node.IsDiskHanging = true;
        node.Core.Engine.Log.RequestMarker();

        node.Run(20_000);

        Assert.False(node.Core.Engine.IsResting);
    }

    [Fact]
    public void A_node_does_not_rest_while_it_refuses_jobs_for_lack_of_room()
    {
        var node = new SleepingNode(isAlone: true);
        node.Core.IsIndexFull = true;

        node.Run(20_000);

        Assert.False(node.Core.Engine.IsResting);
    }
}
