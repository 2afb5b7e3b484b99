using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Node;
using static TimeMachine.Core.Tests.Clocks.CorrectionSteps;

namespace TimeMachine.Core.Tests.Clocks;

/// <summary>Three nodes whose clocks all step.</summary>
public sealed class CorrectedNodeTests
{
    private const int TimeoutMs = 10_000;
    private readonly PullWorld _pull = new(timeoutMs: TimeoutMs);

    public CorrectedNodeTests() => _pull.ChangeRoute(2, static route => route with { AttemptsMax = 10 });

    private NodeWorld World => _pull.World;

    private JobStateMachine Machine => (JobStateMachine)_pull.Leader.Core.Find(PullWorld.Group)!.Machine;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_retry_comes_after_its_backoff_once_the_clocks_are_corrected(bool changesLeader)
    {
        _pull.CreateDue();
        StepTo(YearMs);
        var job = Assert.Single(_pull.Pull(_pull.Front));
        Assert.True(_pull.Fail(job, delayMs: 8_000).IsOk);

        StepTo(0, changesLeader);

        Assert.Empty(_pull.Pull(_pull.Leader));
        Assert.Single(_pull.Pull(_pull.Leader, waitMs: 10_000));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_retry_keeps_its_backoff_if_the_clocks_are_ahead_and_then_behind(bool changesLeader)
    {
        _pull.CreateDue();
        StepTo(YearMs);
        Assert.True(_pull.Fail(Assert.Single(_pull.Pull(_pull.Front)), delayMs: 12_000).IsOk);

        StepTo(-7 * YearMs);
        StepTo(0, changesLeader);

        Assert.Empty(_pull.Pull(_pull.Leader));
        Assert.Single(_pull.Pull(_pull.Leader, waitMs: 15_000));
    }

    [Fact]
    public void A_retry_that_is_lost_on_its_way_during_the_correction_is_repeated()
    {
        _pull.ChangeRoute(3, static route => route with { LeaseMs = 5_000 });
        _pull.CreateDue();
        StepTo(YearMs);
        Assert.True(_pull.Fail(Assert.Single(_pull.Pull(_pull.Front)), delayMs: 1).IsOk);
        Assert.Single(_pull.Pull(_pull.Front));

        StepTo(0, changesLeader: true);

        Assert.Single(_pull.Pull(_pull.Leader, waitMs: 15_000));
    }

    [Fact]
    public void A_schedule_continues_once_the_clocks_are_corrected()
    {
        Assert.True(PutSchedule(500_000, "* * * * * *").IsOk);
        StepTo(YearMs);
        StepTo(0);
        var count = Machine.LiveCount;

        World.Run(3_000);

        Assert.Equal(count + 3, Machine.LiveCount);
    }

    [Fact]
    public void A_new_timing_right_after_the_correction_begins_at_the_corrected_time()
    {
        Assert.True(PutSchedule(500_000, "*/2 * * * * *").IsOk);
        StepTo(YearMs);
        var wrongTime = _pull.Leader.Core.Clock.Own(World.Now);
        World.Nodes.ForEach(static node => node.WallErrorMs = 0);
        World.RunUntil(() => World.Nodes.TrueForAll(node => node.Core.Clock.Highest(World.Now) < wrongTime - HourMs));

        var token = 500_000UL;
        World.RunUntil(() => PutSchedule(++token, "* * * * * *").IsOk);
        World.Run(2_500);
        var count = Machine.LiveCount;
        World.Run(3_000);

        Assert.Equal(count + 3, Machine.LiveCount);
    }

    [Theory]
    [InlineData(HourMs, false)]
    [InlineData(-HourMs, false)]
    [InlineData(YearMs, true)]
    [InlineData(-YearMs, true)]
    public void The_timeout_of_an_attempt_keeps_its_length(long stepMs, bool changesLeader)
    {
        _pull.CreateDue();
        var job = Assert.Single(_pull.Pull(_pull.Front));
        var timeoutAt = World.Now + TimeoutMs;
        World.Run(500);

        StepTo(stepMs, changesLeader);
        World.Run((int)(timeoutAt - World.Now) - 500);
        var shortlyBefore = StatusOf(job);
        World.Run(1_000);

        Assert.Equal((LeaseStatus.Held, LeaseStatus.TimedOut), (shortlyBefore, StatusOf(job)));
    }

    [Fact]
    public void A_success_under_the_wrong_clock_does_not_stay_the_newest_one()
    {
        StepTo(YearMs);
        _pull.CreateDue("1");
        Assert.True(_pull.Finish(_pull.PullOne(_pull.Front)).IsOk);
        StepTo(0);

        _pull.CreateDue("2");
        Assert.True(_pull.Finish(_pull.PullOne(_pull.Front)).IsOk);

        var core = _pull.Leader.Core;
        Assert.InRange(core.Clock.Own(World.Now) - core.Trigger.AcceptedSentAt(NodeWorld.Mail), 0, 1_000);
    }

    private JobAnswer PutSchedule(ulong token, string cron)
    {
        var put = LimitedWorld.Schedule("s", cron: cron);
        _pull.Leader.Core.Call(token, PullWorld.Group, put, World.Now, _pull.Leader.Output);
        return World.Answer(token);
    }

    private LeaseStatus StatusOf(PulledJob job) => Assert.IsType<LeaseView>(_pull.Extend(job).Body).Status;

    private void StepTo(long errorMs, bool changesLeader = false)
    {
        var old = _pull.Leader;
        if (changesLeader)
        {
            _pull.Isolate(old);
        }

        World.Nodes.ForEach(node => node.WallErrorMs = errorMs);
        World.Run(2_500);
        var candidates = World.Nodes.FindAll(node => node != old || !changesLeader);
        World.RunUntil(() => candidates.Exists(static node => node.Leads(PullWorld.Group)));
    }
}
