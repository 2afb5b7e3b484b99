using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Flow;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Losses;

/// <summary>A job in doubt is neither sent nor deleted until its owner decides.</summary>
public sealed class DoubtTests
{
    private readonly AVnode _old = new();

    [Fact]
    public void Each_kind_of_unfinished_job_stays_in_doubt_beyond_the_retention()
    {
        string[] ids = ["a", "future", "claimed", "retrying", "backlog", "{k}first", "{k}parked"];
        _old.PostponeDaily();
        _old.Create("future", FillSteps.DayMs);
        _old.Create("claimed");
        _old.Claim("claimed");
        _old.Create("retrying");
        _old.Run("retrying", OutcomeKind.Retry);
        _old.Create("backlog");
        _old.OnVersion(JobCommandKind.Refile, "backlog", flag: true);
        _old.Enter("{k}first");
        _old.Enter("{k}parked");

        var vnode = Doubted();
        vnode.EndRetention();
        vnode.AdvanceLanes();
        vnode.Restart();

        Assert.All(ids, id => Assert.Equal("in_doubt", ReasonOf(vnode, id)));
        Assert.Equal((ids.Length, 0), (vnode.Machine.InDoubtCount, vnode.Machine.LiveCount));
        Assert.Empty(vnode.Due());
        Assert.Equal(("tomorrow", null), (vnode.MetaOf("a"), vnode.Get("a")!.Successor));
    }

    [Theory]
    [InlineData(0, JobState.Retrying, 1)]
    [InlineData(FillSteps.DayMs, JobState.Scheduled, 0)]
    public void A_redrive_keeps_the_version_and_the_time(long delayMs, JobState state, int attemptCount)
    {
        var version = _old.Create("a", delayMs);
        var triggerTime = _old.Get("a")!.TriggerTime;
        var vnode = Doubted();

        vnode.Ask(JobCommandKind.Redrive, "a");
        vnode.Restart();

        var job = vnode.Get("a")!;
        Assert.Equal((state, version, attemptCount), (job.State, job.Version, job.AttemptCount));
        Assert.Equal(UnixMs.Max(triggerTime, vnode.Now), job.Due);
        Assert.Equal(0, vnode.Machine.InDoubtCount);
    }

    [Fact]
    public void A_redriven_job_of_a_lane_is_claimed_at_most_once_after_a_recovery()
    {
        _old.Enter("{k}a");
        var vnode = Doubted();

        vnode.Ask(JobCommandKind.Redrive, "{k}a");
        vnode.AdvanceLanes();
        vnode.Claim("{k}a", DeliveryMode.AtMostOnce);

        Assert.Equal(JobState.Claimed, vnode.StateOf("{k}a"));
    }

    [Fact]
    public void A_cancel_gives_the_job_the_usual_retention()
    {
        _old.Create("a");
        var vnode = Doubted();

        var answer = vnode.Ask(JobCommandKind.Cancel, "a");
        vnode.EndRetention();

        Assert.Equal((CancelResult.Erased, null), (answer.Cancel, vnode.Get("a")));
    }

    [Fact]
    public void It_stays_in_doubt_through_a_backup_and_a_restore()
    {
        _old.Create("a");
        var doubted = Doubted();
        var backup = doubted.BackUp();
        var vnode = new AVnode { Now = doubted.Now + FillSteps.DayMs };

        vnode.Apply(Assert.Single(vnode.RestoreOf(backup).RequestsFor(backup.Jobs)).ToCommand(vnode.Now, 1, default));
        vnode.EndRetention();

        Assert.Equal(("in_doubt", doubted.Get("a")!.EndedAt), (ReasonOf(vnode, "a"), vnode.Get("a")!.EndedAt));
    }

    [Theory]
    [InlineData("", true, JobState.Unknown)]
    [InlineData("", false, JobState.Retrying)]
    [InlineData("in_doubt", true, JobState.Retrying)]
    public void A_redrive_of_all_failed_jobs_skips_it(string reason, bool takesDead, JobState state)
    {
        _old.Create("a");
        var vnode = Doubted();
        var states = takesDead ? StateSet.Failed : StateSet.Of(JobState.Unknown);

        vnode.Apply(vnode.StartOf(BulkAction.Redrive, LaneSteps.Shop with { States = states, Reason = reason }));
        while (vnode.StepOperation())
        {
            vnode.Now += 1;
        }

        Assert.Equal(state, vnode.StateOf("a"));
    }

    private static string? ReasonOf(AVnode vnode, string id) =>
        vnode.Get(id) is { } job ? FailureReason.Of(job.State, job.Attempts) : null;

    private AVnode Doubted()
    {
        var backup = _old.BackUp();
        var vnode = _old.Recovered();
        vnode.Fill(backup);
        return vnode;
    }
}
