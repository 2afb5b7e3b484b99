using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The world's clock starts at 01:46:40 UTC. The route is closed from 01:47 to 01:48.</summary>
public sealed class PullHoursTests
{
    private const int ClosingMs = 20_000;
    private const int OpeningMs = 80_000;
    private readonly PullWorld _pull = new(DeliveryMode.AtMostOnce);

    public PullHoursTests()
    {
        Assert.True(_pull.Leader.Core.Routes.TryGet(NodeWorld.Mail, out var route));
        route = route with { Hours = new WeeklyHours { Ranges = [new(Days: 0x7F, FromMinute: 108, ToMinute: 107)] } };
        var put = NodeWorld.Put(2) with { Route = route };
        Assert.True(_pull.World.Answer(_pull.World.Ask(_pull.World.Leader!, put)).IsOk);
    }

    [Fact]
    public void A_receipt_after_the_closing_is_refused_and_a_waiting_pull_gets_the_job_at_the_opening()
    {
        RunTo(ClosingMs - 500);
        _pull.CreateDue();
        var job = Assert.Single(_pull.Pull(_pull.Front, sendsReceipts: true));

        RunTo(ClosingMs + 10);
        Assert.Equal(ErrorCode.TooLate, _pull.Extend(job).Code);
        Assert.Empty(_pull.Pull(_pull.Front, waitMs: 3_000));

        RunTo(OpeningMs - 1_300);
        var again = Assert.Single(_pull.Pull(_pull.Front, waitMs: 3_000));
        Assert.Equal(1, again.Attempt);
        Assert.InRange(_pull.World.Now.Value, OpeningMs, OpeningMs + 200);
    }

    [Fact]
    public void A_leader_without_the_route_extends_a_lease_but_does_not_end_it()
    {
        _pull.CreateDue();
        var job = Assert.Single(_pull.Pull(_pull.Front));
        var leader = _pull.Leader.Core;
        _pull.World.IsLost = static message => !message.IsBatch;
        _pull.World.RunUntil(() => !leader.Gate.IsConfirmed(_pull.World.Now));

        leader.Routes.Reset([], CommandNumber.None);

        Assert.Equal(ErrorCode.None, _pull.Extend(job).Code);
        Assert.Equal(ErrorCode.Overloaded, _pull.Finish(job).Code);
    }

    [Fact]
    public void Closed_time_counts_from_the_first_attempt_even_if_the_time_for_retries_changes_during_a_lease()
    {
        _pull.ChangeRoute(3, static route => route with
        {
            Mode = DeliveryMode.AtLeastOnce,
            AttemptsMax = 10,
            RetryForMs = 30_000,
        });
        RunTo(10_000);
        _pull.CreateDue();
        var job = _pull.PullOne(_pull.Front);
        _pull.ChangeRoute(4, static route => route with { RetryForMs = 1_000 });

        RunTo(OpeningMs + 5_000);

        Assert.Equal(JobState.Retrying, _pull.Fail(job).State);
    }

    private void RunTo(long ms) => _pull.World.Run((int)(ms - _pull.World.Now.Value));
}
