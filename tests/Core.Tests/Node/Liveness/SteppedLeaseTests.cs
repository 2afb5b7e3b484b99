using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

public sealed class SteppedLeaseTests
{
    private const int LeaseMs = 10_000;

    [Theory]
    [InlineData(3_600_000)]
    [InlineData(-3_600_000)]
    public void A_lease_lasts_its_length_when_all_clocks_step(long stepMs)
    {
        var pull = new PullWorld(leaseMs: LeaseMs);
        pull.CreateDue();
        Assert.Single(pull.Pull(pull.Front));

        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.Run(LeaseMs - 1_000);
        var shortlyBefore = pull.State();
        pull.World.Run(LeaseMs / 2);

        Assert.Same(pull.First, pull.Leader);
        Assert.Equal((JobState.Claimed, JobState.Dead), (shortlyBefore, pull.State()));
    }

    [Theory]
    [InlineData(3_600_000)]
    [InlineData(-3_600_000)]
    public void A_lease_lasts_its_length_when_all_clocks_step_and_the_leader_changes(long stepMs)
    {
        var pull = new PullWorld(leaseMs: LeaseMs);
        pull.CreateDue();
        Assert.Single(pull.Pull(pull.Front));

        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.First.Core.BeginHandover(PullWorld.Group, new ReplicaId((ulong)pull.Third.Id.Value), pull.World.Now);
        pull.World.Run(LeaseMs - 1_000);
        var shortlyBefore = pull.State();
        pull.World.Run(LeaseMs / 2);

        Assert.Equal((JobState.Claimed, JobState.Retrying), (shortlyBefore, pull.State()));
    }

    [Theory]
    [InlineData(3_600_000)]
    [InlineData(-3_600_000)]
    public void A_step_of_all_clocks_does_not_change_the_duration_of_an_attempt(long stepMs)
    {
        var pull = new PullWorld();
        pull.CreateDue();
        var job = pull.PullOne(pull.Front);

        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.Run(5_000);
        Assert.True(pull.Finish(job).IsOk);

        Assert.InRange(pull.LastAttempt()!.Value.DurationMs, 5_000, 6_000);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-3_600_000)]
    public void An_attempt_keeps_its_worker_start_and_duration_when_the_leader_changes(long stepMs)
    {
        var pull = new PullWorld();
        pull.CreateDue();
        var job = pull.PullOne(pull.Front);
        Assert.True(pull.Extend(job, new WorkNote("one")).IsOk);

        pull.Isolate(pull.First);
        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.Run(5_000);
        Assert.True(pull.Finish(job).IsOk);

        var attempt = pull.LastAttempt()!.Value;
        Assert.NotSame(pull.First, pull.Leader);
        Assert.Equal("one", attempt.Details?.Worker);
        Assert.InRange(attempt.At - job.TriggerTime, 0, 1_000);
        Assert.InRange(attempt.DurationMs, 5_000, 6_000);
    }

    [Theory]
    [InlineData(4_000, 0, 15_500, LeaseStatus.TimedOut)]
    [InlineData(200, -3_600_000, 15_500, LeaseStatus.TimedOut)]
    [InlineData(200, 3_600_000, 10_000, LeaseStatus.Held)]
    public void An_attempt_keeps_its_length_if_the_time_lagged_when_the_next_leader_applied_its_claim(
        int lagMs, long stepMs, int laterMs, LeaseStatus expected)
    {
        var pull = new PullWorld(timeoutMs: 20_000);
        var follower = pull.World.Nodes.First(node => node != pull.First && node != pull.World.Leader);
        pull.CreateDue();
        follower.IsApplyHeld = true;
        var job = pull.PullOne(pull.First);

        // With only two readings, the slower clock gives the group's time.
        pull.World.IsLost = message => message.To == follower.Id && message.From != pull.First.Id;
        pull.World.Run(5_000);
        while (follower.WallErrorMs > -lagMs)
        {
            follower.WallErrorMs -= 40;
            pull.World.Run(1);
        }

        follower.IsApplyHeld = false;
        pull.World.Run(10);
        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.IsLost = static _ => false;
        pull.World.Run(laterMs);
        pull.Leader.Core.BeginHandover(PullWorld.Group, new ReplicaId((ulong)follower.Id.Value), pull.World.Now);
        pull.World.Run(50);

        Assert.Same(follower, pull.Leader);
        Assert.Equal(expected, Assert.IsType<LeaseView>(pull.Extend(job).Body).Status);
    }

    [Theory]
    [InlineData(0, ErrorCode.None)]
    [InlineData(-3_600_000, ErrorCode.TooLate)]
    public void A_receipt_is_refused_if_its_job_is_no_longer_due(long stepMs, ErrorCode expected)
    {
        var pull = new PullWorld();
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts: true));

        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.Run(500);

        Assert.Equal(expected, pull.Extend(job).Code);
    }
}
