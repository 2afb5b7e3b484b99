using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A job whose worker is lost, right after its receipt.</summary>
public sealed class CrashingJobTests
{
    private PullWorld _pull = new(leaseMs: 1_000);

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(1_000, false)]
    [InlineData(1_000, true)]
    public void A_job_is_suspect_after_two_crashes_and_dead_after_four(int attemptsMax, bool endsLeader)
    {
        _pull.ChangeRoute(2, route => route with { AttemptsMax = attemptsMax });
        _pull.CreateDue();

        var pulled = Enumerable.Range(0, 4).Select(_ => Crash(new("w"), endsLeader)).ToList();

        Assert.Equal([false, false, true, true], pulled.Select(static job => job.IsSuspect));
        Assert.Equal((JobState.Dead, AttemptError.LeaseExpired), (_pull.State(), _pull.LastAttempt()?.Error));
    }

    [Fact]
    public void An_at_most_once_job_is_unknown_after_each_crash_however_often_it_is_redriven()
    {
        _pull = new PullWorld(DeliveryMode.AtMostOnce, leaseMs: 1_000);
        _pull.CreateDue();

        for (var i = 0; i < 5; i++)
        {
            var job = Crash(new("w"));
            Assert.Equal(JobState.Unknown, _pull.State());
            Assert.True(_pull.Redrive(job).IsOk);
        }
    }

    [Fact]
    public void Crashes_use_up_no_attempt()
    {
        _pull.ChangeRoute(2, route => route with { AttemptsMax = 2 });
        _pull.CreateDue();
        Crash(new("w"));
        Crash(new("w"));
        Crash(new("w"));

        Assert.Equal(JobState.Retrying, _pull.Fail(Begin(new("w")), delayMs: 0).State);
        Assert.Equal(0, Crash(new("w")).LapseCount);
        Assert.Equal(JobState.Delivered, _pull.Finish(Begin(new("w"))).State);
    }

    [Fact]
    public void A_declined_suspect_returns_after_a_second_and_stays_suspect()
    {
        _pull.CreateDue();
        Crash(new("w"));
        Crash(new("w"));

        Assert.True(_pull.Decline(Assert.Single(_pull.Pull(_pull.Leader, sendsReceipts: true))).IsOk);

        Assert.True(Assert.Single(_pull.Pull(_pull.Leader, sendsReceipts: true, waitMs: 1_500)).IsSuspect);
    }

    [Theory]
    [InlineData(true, false, 10)]
    [InlineData(true, true, 10)]
    [InlineData(false, true, 4)]
    public void A_job_survives_more_crashes_while_its_progress_changes(bool advances, bool endsLeader, int expected)
    {
        _pull.CreateDue();

        var crashCount = 0;
        for (; _pull.State() != JobState.Dead && crashCount <= expected; crashCount++)
        {
            Crash(new("w", advances ? $"{crashCount}" : "0", Sequence: 1), endsLeader);
        }

        Assert.Equal(expected, crashCount);
    }

    private PulledJob Begin(WorkNote note)
    {
        var job = Assert.Single(_pull.Pull(_pull.Leader, sendsReceipts: true, waitMs: 10_000));
        Assert.True(_pull.Extend(job, note).IsOk);
        return job;
    }

    private PulledJob Crash(WorkNote note, bool endsLeader = false)
    {
        var job = Begin(note);
        if (endsLeader)
        {
            var leader = _pull.Leader;
            _pull.Isolate(leader);
            _pull.World.RunUntil(() => _pull.World.Nodes.Exists(node => node != leader && node.Leads(PullWorld.Group)));
            _pull.World.IsLost = _ => false;
        }

        _pull.World.Run(5_000);
        return job;
    }
}
