using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A job that has reached no worker does not pay for it.</summary>
public sealed class LostJobTests
{
    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce, false)]
    [InlineData(DeliveryMode.AtLeastOnce, true)]
    [InlineData(DeliveryMode.AtMostOnce, false)]
    [InlineData(DeliveryMode.AtMostOnce, true)]
    public void A_job_without_a_receipt_returns_within_two_seconds(DeliveryMode mode, bool isLeaderLost)
    {
        var pull = new PullWorld(mode);
        pull.CreateDue();
        var lost = Assert.Single(pull.Pull(pull.Front, sendsReceipts: true));

        pull.Isolate(isLeaderLost ? pull.First : pull.Front);
        var again = Assert.Single(pull.Pull(pull.Third, sendsReceipts: true, waitMs: 2_000));

        Assert.Equal(1, again.Attempt);
        Assert.Equal(ErrorCode.TooLate, pull.Extend(lost).Code);
        Assert.True(pull.Extend(again).IsOk);
    }

    [Fact]
    public void A_receipt_outlasts_its_leader()
    {
        var pull = new PullWorld();
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts: true));
        Assert.True(pull.Extend(job).IsOk);

        pull.Isolate(pull.First);

        Assert.Empty(pull.Pull(pull.Third, sendsReceipts: true, waitMs: 5_000));
        Assert.Equal(JobState.Delivered, pull.Finish(job).State);
    }

    [Fact]
    public void A_backup_has_the_progress_of_a_running_job()
    {
        var pull = new PullWorld();
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front));

        Assert.True(pull.Extend(job, new WorkNote("one", "38", Sequence: 1)).IsOk);

        var replica = pull.Leader.Core.Replicas.Single(static one => one.Group == PullWorld.Group);
        var saved = ((JobStateMachine)replica.Machine).GetForBackup(job.Key)!;
        Assert.Equal("38", JobRow.Decode(saved.Row)!.Content.Progress);
    }

    [Fact]
    public void Progress_is_not_acknowledged_unstored_when_the_clock_steps_back_over_the_timeout()
    {
        var pull = new PullWorld(timeoutMs: 2_000);
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front));
        var extend = new ExtendLease { Key = job.Key, Lease = job.Lease, Note = new("w", "1", Sequence: 1) };
        pull.World.Run(2_000);

        pull.First.Core.Call(999, PullWorld.Group, extend, pull.World.Now, pull.First.Output);
        pull.World.Nodes.ForEach(static node => node.WallErrorMs = -100);

        Assert.Equal(LeaseStatus.TimedOut, Assert.IsType<LeaseView>(pull.World.Answer(999).Body).Status);
    }

    [Fact]
    public void A_timely_receipt_may_take_long_to_commit()
    {
        var pull = new PullWorld();
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts: true));
        var receipt = new ExtendLease { Key = job.Key, Lease = job.Lease };

        pull.First.IsApplyHeld = true;
        pull.First.Core.Call(999, PullWorld.Group, receipt, pull.World.Now, pull.First.Output);
        pull.World.Run(1_500);
        pull.First.IsApplyHeld = false;

        Assert.True(pull.World.Answer(999).IsOk);
    }

    [Theory]
    [InlineData(-100, ErrorCode.None)]
    [InlineData(-3_600_000, ErrorCode.TooLate)]
    public void A_receipt_is_refused_if_the_clocks_have_stepped_far_back_before_the_job(long stepMs, ErrorCode code)
    {
        var pull = new PullWorld();
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts: true));

        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.Run(400);
        pull.World.RunUntil(() => pull.World.Nodes.Exists(static node => node.Leads(PullWorld.Group)));
        pull.World.Run(100);

        Assert.Equal(JobState.Claimed, pull.State());
        Assert.Equal(code, pull.Extend(job).Code);
        Assert.Empty(pull.Pull(pull.Front, sendsReceipts: true, waitMs: 3_000));
        Assert.Equal(code == ErrorCode.None ? JobState.Claimed : JobState.Scheduled, pull.State());
    }

    [Fact]
    public void A_plain_worker_keeps_its_first_lease_beside_one_that_sends_receipts()
    {
        var pull = new PullWorld();
        Assert.Empty(pull.Pull(pull.Front, sendsReceipts: true, waitMs: 100));
        pull.CreateDue();

        Assert.Single(pull.Pull(pull.Front));

        Assert.Empty(pull.Pull(pull.Front, sendsReceipts: true, waitMs: 5_000));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_job_that_kills_its_worker_dies(bool sendsReceipts)
    {
        var pull = new PullWorld(leaseMs: 1_000);
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts));

        Assert.True(!sendsReceipts || pull.Extend(job).IsOk);
        pull.World.Run(3_000);

        Assert.Equal(JobState.Dead, pull.State());
    }

    [Fact]
    public void A_lapse_is_no_failure_if_the_node_of_a_plain_worker_is_gone()
    {
        var pull = new PullWorld(leaseMs: 1_000);
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front));

        pull.Isolate(pull.Front);
        pull.World.Run(3_000);

        Assert.Equal(JobState.Retrying, pull.State());
        Assert.Equal(job.TriggerTime, pull.Leader.Core.Trigger.OldestDueOf(NodeWorld.Mail));
    }

    [Fact]
    public void A_lapse_is_no_failure_if_a_short_cut_has_lost_the_job_of_a_plain_worker()
    {
        var pull = new PullWorld(leaseMs: 1_000);
        pull.CreateDue();
        var token = pull.BeginPull(pull.Front, waitMs: 1_000);
        pull.World.RunUntil(() => pull.First.Core.Trigger.Counters.ClaimsProposed > 0);

        pull.World.IsLost = message => message.From == pull.First.Id && message.To == pull.Front.Id;
        pull.World.Run(50);
        pull.World.IsLost = _ => false;
        Assert.Empty(Assert.IsType<PulledJobs>(pull.World.Answer(token).Body).Jobs);
        pull.World.Run(3_000);
        Assert.Equal(JobState.Retrying, pull.State());

        Assert.Single(pull.Pull(pull.Front));
        pull.World.Run(3_000);
        Assert.Equal(JobState.Dead, pull.State());
    }

    [Fact]
    public void A_drained_node_repeats_a_release_until_it_is_applied()
    {
        var pull = new PullWorld(DeliveryMode.AtMostOnce);
        pull.CreateDue();
        pull.BeginPull(pull.Front);
        pull.World.RunUntil(() => pull.First.Core.Trigger.Counters.ClaimsProposed > 0);

        pull.Front.Core.IsLeaving = true;
        pull.World.IsLost = message => message.From == pull.Front.Id && !message.IsBatch;
        pull.World.Run(300);
        Assert.True(pull.Front.Core.HasJobsInTransit);
        pull.World.IsLost = _ => false;
        pull.World.RunUntil(() => !pull.Front.Core.HasJobsInTransit);

        Assert.Equal(JobState.Scheduled, pull.State());
    }

    [Fact]
    public void A_node_refuses_pulls_only_while_it_is_drained()
    {
        var pull = new PullWorld();
        pull.CreateDue();

        pull.Front.Core.IsLeaving = true;
        var refused = pull.World.Answer(pull.BeginPull(pull.Front));
        pull.Front.Core.IsLeaving = false;

        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        Assert.Single(pull.Pull(pull.Front));
    }
}
