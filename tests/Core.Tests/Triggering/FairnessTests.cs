using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>Recipients that are slow or silent keep nobody else waiting.</summary>
public sealed class FairnessTests
{
    private const int HealthyCount = 1_000;

    [Theory]
    [InlineData("evil")]
    [InlineData("shop")]
    public void Two_hundred_silent_routes_delay_no_healthy_route(string database)
    {
        var rig = ARig();
        AddSlowRoutes(rig, database, routeCount: 200, jobsEach: 60);
        rig.Recipient = send => send.Route.Key.Id == "healthy"
            ? (20, AttemptResult.Done(200, 20))
            : (60_000, AttemptResult.Lost(AttemptError.Timeout, 60_000));

        AssertHealthyIsOnTime(rig);
    }

    [Theory]
    [InlineData("evil")]
    [InlineData("shop")]
    public void Thousands_of_routes_that_answer_after_55_seconds_delay_no_healthy_route(string database)
    {
        var rig = ARig();
        AddSlowRoutes(rig, database, routeCount: 4_300, jobsEach: 3);
        rig.Recipient = send => send.Route.Key.Id == "healthy"
            ? (20, AttemptResult.Done(200, 20))
            : (55_000, AttemptResult.Done(200, 55_000));

        AssertHealthyIsOnTime(rig);
    }

    [Fact]
    public void Databases_that_hang_together_leave_a_quarter_of_the_node()
    {
        var rig = ARig();
        for (var i = 0; i < 20; i++)
        {
            AddSlowRoutes(rig, "evil" + i, routeCount: 30, jobsEach: 20);
        }

        rig.Recipient = send => send.Route.Key.Id == "healthy" ? (20, AttemptResult.Done(200, 20)) : null;

        AssertHealthyIsOnTime(rig);
        Assert.InRange(rig.Engine.ClaimCount, 1_500, 3_072);
    }

    /// <summary>Routes that have answered count as quick, until their recipients fall silent all at once.</summary>
    [Fact]
    public void Routes_that_fall_silent_delay_no_route_that_is_new_or_slow()
    {
        var rig = ARig();
        foreach (var database in (string[])["evil", "worse"])
        {
            AddSlowRoutes(rig, database, routeCount: 300, jobsEach: 1);
            AddSlowRoutes(rig, database, routeCount: 300, jobsEach: 20, dueMs: 4_000);
        }

        for (var i = 0; i < 20; i++)
        {
            rig.PutRoute("shop/new" + i);
            rig.Create("new" + i, 8_000, "shop/new" + i);
            rig.Create("patient" + i, 9_000 + (i * 500), "shop/patient");
        }

        rig.PutRoute("shop/patient");
        rig.Recipient = send => send.Route.Key.Id switch
        {
            "patient" => (2_000, AttemptResult.Done(200, 2_000)),
            _ when send.Route.Key.Database == "shop" || rig.Now < 3_900 => (20, AttemptResult.Done(200, 20)),
            _ => null,
        };

        AssertHealthyIsOnTime(rig);
        var others = rig.Arrivals.Where(static arrival => arrival.Job is ['n' or 'p', ..]).ToList();
        Assert.Equal(40, others.Count);
        Assert.All(others, static arrival => Assert.InRange(arrival.At - arrival.TriggerAt, 0, 600));
    }

    [Fact]
    public void Responses_that_stay_open_count_as_slow()
    {
        var rig = ARig();
        AddSlowRoutes(rig, "shop", routeCount: 400, jobsEach: 30);
        rig.Recipient = _ => (5, AttemptResult.Done(200, 5));
        rig.ResponseMs = send => send.Route.Key.Id == "healthy" ? 0 : 50_000;

        AssertHealthyIsOnTime(rig);
    }

    [Fact]
    public void The_limit_of_a_database_bounds_its_open_claims()
    {
        var rig = ARig();
        rig.Leader!.Routes.Databases.Put(new Core.Catalog.Database { Name = "shop", ClaimsMax = 7 });
        var (open, most) = (0, 0);
        rig.Recipient = _ =>
        {
            most = Math.Max(most, ++open);
            rig.At(rig.Now + 20, () => open--);
            return (20, AttemptResult.Done(200, 20));
        };
        for (var i = 0; i < 500; i++)
        {
            rig.Create("j" + i, 5_000, "shop/healthy");
        }

        rig.RunTo(12_000);

        Assert.Equal(7, most);
        Assert.Equal(500, rig.Arrivals.Count(arrival => arrival.Job.StartsWith('j')));
    }

    [Fact]
    public void Late_jobs_are_counted_by_what_keeps_them_and_recipients_are_no_fault_of_the_node()
    {
        var rig = ARig();
        rig.PutRoute("shop/paused", static route => route with { IsPaused = true });
        rig.PutRoute("shop/held");
        AddSlowRoutes(rig, "evil", routeCount: 300, jobsEach: 30);
        rig.Recipient = send => send.Route.Key.Id == "held" ? (5, RouteHoldTests.Throttled(600_000)) : null;
        for (var i = 0; i < 30; i++)
        {
            rig.Create("p" + i, 3_000, "shop/paused");
            rig.Create("h" + i, 3_000, "shop/held");
        }

        rig.RunTo(9_000);

        var late = rig.Engine.FindLate();
        Assert.Equal(30, late.CountOf(LateReason.Paused));
        Assert.InRange(late.CountOf(LateReason.Held), 20, 30);
        Assert.InRange(late.CountOf(LateReason.DatabaseShare), 1_000, 9_000);
        Assert.InRange(late.OldestMsOf(LateReason.Paused), 5_500, 6_100);
        Assert.Equal(0, late.OldestOfNodeMs);
        var paused = late.ByRoute.Single(static route => route.Key.Id == "paused").Value;
        Assert.Equal(30, paused.Count);
        Assert.Equal(late.OldestMsOf(LateReason.Paused), paused.OldestMs);
    }

    private static TriggerRig ARig()
    {
        var rig = new TriggerRig();
        rig.PutRoute("shop/healthy");
        rig.RunTo(1);
        rig.Elect(0);
        for (var i = 0; i < HealthyCount; i++)
        {
            rig.Create("healthy" + i, 1_000 + (i * 20), "shop/healthy");
        }

        rig.RunTo(100);
        return rig;
    }

    private static void AddSlowRoutes(
        TriggerRig rig, string database, int routeCount, int jobsEach, long dueMs = 3_000)
    {
        for (var route = 0; route < routeCount; route++)
        {
            var name = $"{database}/slow{route}";
            rig.PutRoute(name, static route => route with { TimeoutMs = 60_000 });
            for (var job = 0; job < jobsEach; job++)
            {
                rig.Create($"{database}-{route}-{job}-{dueMs}", dueMs, name);
            }
        }
    }

    private static void AssertHealthyIsOnTime(TriggerRig rig)
    {
        rig.RunTo(1_000 + (HealthyCount * 20) + 500);

        var lateness = rig.Arrivals.Where(arrival => arrival.Job.StartsWith("healthy", StringComparison.Ordinal))
            .Select(arrival => arrival.At - arrival.TriggerAt).Order().ToList();
        Assert.Equal(HealthyCount, lateness.Count);
        Assert.InRange(lateness[HealthyCount * 99 / 100], 0, 100);
    }
}
