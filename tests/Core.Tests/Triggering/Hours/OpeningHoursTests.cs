using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>The rig starts at 08:00 UTC. The route is open in the first and in the third minute.</summary>
public sealed class OpeningHoursTests
{
    private const long Closing = 60_000;
    private const long Opening = 120_000;
    private static readonly WeeklyHours Hours = new() { Ranges = [new(0x7F, 480, 481), new(0x7F, 482, 483)] };

    [Fact]
    public void A_backlog_waits_on_disk_is_not_late_and_starts_at_the_opening()
    {
        var rig = ARig();
        for (var i = 0; i < 200; i++)
        {
            rig.Create("j" + i, Closing + (i * 10));
        }

        rig.RunTo(Opening - 100);
        Assert.Empty(rig.Arrivals);
        Assert.Equal(0, rig.Engine.PendingCount);
        Assert.Empty(rig.Engine.FindLate().ByRoute);

        rig.RunTo(Opening + 2_000);
        Assert.Equal(200, rig.Arrivals.Count(static arrival => arrival.Attempt == 1));
        Assert.InRange(rig.Arrivals[0].At, Opening, Opening + 100);
        Assert.Equal(rig.Arrivals[0].At - Opening, rig.View(rig.Arrivals[0].Job).LatenessMs, tolerance: 2d);
    }

    [Fact]
    public void A_claim_that_connects_after_the_closing_is_released()
    {
        var rig = ARig();
        rig.ConnectMs = static _ => 200;
        rig.Create("a", Closing - 100, change: static job => job.With(mode: DeliveryMode.AtMostOnce));

        rig.RunTo(Opening + 1_000);

        var arrival = Assert.Single(rig.Arrivals);
        Assert.Equal((1, true), (arrival.Attempt, arrival.At >= Opening));
        Assert.Equal(2, rig.Claims.Count);
    }

    [Fact]
    public void A_new_leader_repeats_an_open_claim_only_at_the_opening()
    {
        var rig = ARig();
        rig.Recipient = static send => send.Attempt == 1 ? null : (3, AttemptResult.Done(200, 3));
        rig.Create("a", Closing - 100);
        rig.RunTo(Closing);

        rig.Nodes[0].FrozenUntil = long.MaxValue;
        rig.Elect(1, isOldToldAtOnce: false);
        rig.RunTo(Opening + 1_000);

        Assert.Equal([false, true], rig.Arrivals.Select(static arrival => arrival.At >= Opening));
    }

    [Fact]
    public void Only_open_time_counts_as_time_for_retries()
    {
        var rig = ARig(static route => route with { RetryForMs = 20_000 });
        rig.Recipient = static _ => (3, AttemptResult.Refused(AttemptVerdict.Retry, 500, 3));
        rig.Create("a", Closing - 5_000);

        rig.RunTo(Opening + 14_000);
        Assert.NotEqual(JobState.Dead, rig.View("a").State);

        rig.RunTo(Opening + 17_000);
        Assert.Equal(JobState.Dead, rig.View("a").State);
        Assert.DoesNotContain(rig.Arrivals, static arrival => arrival.At is > Closing and < Opening);
    }

    [Fact]
    public void Closed_time_during_the_first_attempt_does_not_count_either()
    {
        var rig = ARig(static route => route with { RetryForMs = 3_000 });
        rig.Recipient = static _ => (5_000, AttemptResult.Refused(AttemptVerdict.Retry, 500, 5_000));
        rig.Create("a", Closing - 1_000);

        rig.RunTo(Closing + 6_000);

        Assert.Equal(JobState.Retrying, rig.View("a").State);
    }

    [Fact]
    public void An_inherited_job_that_expires_while_its_route_is_closed_is_not_dead()
    {
        var rig = ARig(static route => route with { RetryForMs = 10_000 });
        rig.Recipient = static _ => null;
        rig.Create("a", Closing - 100, change: static job => job.With(expireAfterMs: 20_000));
        rig.RunTo(Closing);

        rig.Nodes[0].FrozenUntil = long.MaxValue;
        rig.Elect(1, isOldToldAtOnce: false);
        rig.RunTo(Opening + 1_000);

        Assert.Equal(JobState.Expired, rig.View("a").State);
    }

    [Fact]
    public void A_leader_keeps_the_closing_by_its_own_clock_if_the_other_clocks_look_late()
    {
        var rig = ARig();
        rig.Nodes[1].SkewMs = -200;
        rig.Nodes[2].SkewMs = -200;
        rig.Create("a", Closing - 100);

        rig.RunTo(Opening + 1_000);

        Assert.True(Assert.Single(rig.Arrivals).At >= Opening);
        Assert.Equal(2, rig.Claims.Count);
    }

    [Fact]
    public void After_the_opening_lateness_counts_from_there()
    {
        var rig = ARig(static route => route with { IsPaused = true });
        rig.Create("a", 1_000);

        rig.RunTo(Opening + 5_000);

        Assert.InRange(rig.Engine.FindLate().OldestMsOf(LateReason.Paused), 4_000, 5_000);
    }

    [Fact]
    public void A_route_in_an_unknown_zone_sends_nothing_and_its_jobs_are_late()
    {
        var rig = ARig(static route => route with { Hours = Hours with { Zone = "Mars/Gale" } });
        rig.Create("a", 100);

        rig.RunTo(3_000);

        Assert.Empty(rig.Arrivals);
        Assert.Equal(1, rig.Engine.FindLate().CountOf(LateReason.ZoneUnknown));
    }

    private static TriggerRig ARig(Func<Route, Route>? change = null)
    {
        var rig = new TriggerRig();
        rig.PutRoute("r", route => (change ?? (static same => same))(route with { Hours = Hours }));
        rig.RunTo(10);
        rig.Elect(0);
        rig.StepMs = 10;
        return rig;
    }
}
