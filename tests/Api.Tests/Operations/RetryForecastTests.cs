using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Compares the forecast of a route's retries with the pauses that Core draws.</summary>
public sealed class RetryForecastTests
{
    private const int JobCount = 2_000;
    private const long Hour = TimeSpan.MillisecondsPerHour;

    [Fact]
    public void The_range_has_nine_of_ten_jobs_whichever_limit_ends_the_retries()
    {
        var routes = from attempts in (int[])[1, 2, 3, 5, 11, 40, 1_000]
                     from backoff in ((int, int)[])[(1, 1), (1, 86_400_000), (1_000, 600_000), (60_000, 60_000)]
                     from retryForMs in (long[])[1, 1_500, 100_000, Hour, 72 * Hour]
                     select RouteOf(attempts, backoff.Item1, backoff.Item2, retryForMs);

        Assert.All(routes, route =>
        {
            var forecast = RetryForecast.Of(route);
            var jobs = Fail(route);

            // The sample itself varies by about 0.7 %.
            var inRange = jobs.Count(job => job.Ms >= forecast.LowMs && job.Ms <= forecast.HighMs);
            Assert.InRange(inRange, JobCount * 0.885, JobCount);
            Assert.InRange(forecast.AfterMs, forecast.LowMs, forecast.HighMs);
            Assert.InRange(forecast.AfterMs, jobs.Average(job => job.Ms) / 2, jobs.Average(job => job.Ms) * 2);
            var attempts = jobs.Average(job => job.Attempts);
            Assert.InRange(forecast.Attempts, (attempts * 0.95) - 1, (attempts * 1.05) + 1);
            var exactCount = jobs.Count(job => job.Attempts == forecast.Attempts);
            Assert.True(!forecast.EndsByCount || exactCount >= JobCount * 0.9);
        });
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 12 * Hour)]
    [InlineData(2, 1_000)]
    [InlineData(3, 60_000)]
    [InlineData(10, 4 * Hour)]
    [InlineData(10, 120 * Hour)]
    [InlineData(26, 312 * Hour)]
    [InlineData(100, 10_000)]
    [InlineData(999, 999)]
    [InlineData(999, 312 * Hour)]
    public void A_plan_of_the_client_is_a_valid_route_that_keeps_its_number_and_its_average(int count, long overMs)
    {
        var spec = Client.RouteSpec.ForWorkers.WithRetries(new(count, TimeSpan.FromMilliseconds(overMs)));
        var route = RouteOf(
            spec.AttemptsMax!.Value, (int)MsOf(spec.BackoffInitial), (int)MsOf(spec.BackoffMax), MsOf(spec.RetryFor));

        var jobs = Fail(route);

        Assert.All(jobs, job => Assert.Equal(count + 1, job.Attempts));
        Assert.InRange(jobs.Average(job => job.Ms), overMs * 0.96, overMs * 1.04);
        Assert.InRange(RetryForecast.Of(route).AfterMs, overMs * 0.99, overMs * 1.01);
    }

    [Fact]
    public void The_text_names_the_outage_of_a_recipient_and_the_opening_hours()
    {
        var route = RouteDefaults.Apply("shop", new RouteSpec { Id = "hook", WebhookUrl = "https://a.example/" });
        var hours = new OpeningHours { Open = [] };

        var text = GivingUpResponse.Of(route with { AttemptsMax = 3, Hours = hours }).Text;

        Assert.Equal(
            "If each attempt fails at once, a job is dead after 3 attempts and about 1.5 s (403 ms to 2.6 s for 9 of "
            + "10 jobs). While the recipient is down or fails all jobs, a job is tried for 3 d, however often. Time "
            + "outside the opening hours is added.",
            text);
    }

    private static long MsOf(TimeSpan? duration) => (long)duration!.Value.TotalMilliseconds;

    private static Route RouteOf(int attemptsMax, int initialMs, int maxMs, long retryForMs)
    {
        var spec = new RouteSpec
        {
            Id = "work",
            WebhookUrl = "",
            Type = RouteType.Pull,
            AttemptsMax = attemptsMax,
            BackoffInitialMs = initialMs,
            BackoffMaxMs = maxMs,
            RetryForMs = retryForMs,
        };
        Assert.Null(RouteRules.Check(spec, isNew: true));
        return RouteDefaults.Apply("shop", spec);
    }

    /// <summary>The tests of the client check the two limits of this loop on a node.</summary>
    private static List<(int Attempts, long Ms)> Fail(Route route)
    {
        var ofCore = new Core.Catalog.Route
        {
            Key = RouteKey.Of("shop", "work"),
            WebhookUrl = "",
            BackoffInitialMs = route.BackoffInitialMs,
            BackoffMaxMs = route.BackoffMaxMs,
        };
        var draws = new SplitMix64(7);
        var jobs = new List<(int Attempts, long Ms)>();
        while (jobs.Count < JobCount)
        {
            var attempts = 1;
            var ms = 0L;
            for (; attempts < route.AttemptsMax && ms < route.RetryForMs; attempts++)
            {
                ms += Backoff.DrawMs(ofCore, attempts, ref draws);
            }

            jobs.Add((attempts, ms));
        }

        return jobs;
    }
}
