namespace TimeMachine.Clients.Tests.Registration;

/// <summary>Compares plans and forecasts with the jobs of a node.</summary>
public sealed class RetryPlanTests
{
    private const int JobCount = 60;

    [Fact]
    public async Task Ten_retries_over_four_hours_take_that_long_on_average()
    {
        var route = RouteSpec.ForWorkers.WithRetries(new(10, over: TimeSpan.FromHours(4)));

        var (forecast, jobs) = await FailAllAsync(route);

        Assert.All(jobs, job => Assert.Equal(11, job.Attempts));
        Assert.InRange(jobs.Average(job => job.Time.TotalHours), 3.4, 4.6);
        AssertMostAreInRange(forecast, jobs);
        Assert.Equal(
            "If each attempt fails at once, a job is dead after 11 attempts and about 4 h (2.5 h to 5.5 h for 9 of 10 "
            + "jobs). An attempt that fails or is declined more than 3.3 d after the first is always the last.",
            forecast.Text);
    }

    [Fact]
    public async Task The_forecast_holds_if_the_time_ends_the_retries()
    {
        var (forecast, jobs) = await FailAllAsync(RouteSpec.ForWorkers with { RetryFor = TimeSpan.FromSeconds(10) });

        AssertMostAreInRange(forecast, jobs);
        Assert.InRange(jobs.Average(job => job.Attempts), forecast.Attempts - 1, forecast.Attempts + 1);
        Assert.Contains($"after about {forecast.Attempts} attempts", forecast.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_route_without_retries_says_so(bool isAtMostOnce)
    {
        var route = isAtMostOnce
            ? RouteSpec.ForWorkers with { Mode = DeliveryMode.AtMostOnce }
            : RouteSpec.ForWorkers.WithRetries(RetryPlan.None);

        var (forecast, jobs) = await FailAllAsync(route);

        Assert.All(jobs, job => Assert.Equal((forecast.Attempts, forecast.AfterHigh), job));
        Assert.StartsWith("A job ends with its first failure.", forecast.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1, 1)]
    [InlineData(1_000, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 12.1)]
    [InlineData(999, 313)]
    public void A_plan_that_no_route_can_follow_is_refused(int count, double hours) =>
        Assert.Throws<ArgumentException>(() => new RetryPlan(count, TimeSpan.FromHours(hours)));

    private static void AssertMostAreInRange(GivingUp forecast, List<(int Attempts, TimeSpan Time)> jobs) =>
        Assert.InRange(
            jobs.Count(job => job.Time >= forecast.AfterLow && job.Time <= forecast.AfterHigh),
            JobCount * 2 / 3,
            JobCount);

    private static async Task<(GivingUp, List<(int Attempts, TimeSpan Time)>)> FailAllAsync(RouteSpec route)
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType<int>(
            void () => throw new IOException(), new() { Name = "failing", Route = route }));
        var start = app.Cluster.Time.GetUtcNow();
        await app.Jobs.ScheduleManyAsync(Enumerable.Range(0, JobCount).Select(n => new NewJob<int>(n, start, $"{n}")));

        await app.Cluster.AdvanceAsync(TimeSpan.FromHours(9));

        Assert.Equal(JobCount, (await app.Jobs.CountAsync<int>(new() { States = [JobState.Dead] })).Total);
        var jobs = app.Cluster.Deliveries.GroupBy(delivery => delivery.JobId)
            .Select(attempts => (attempts.Count(), attempts.Last().SentAt - attempts.First().SentAt));
        return ((await app.Cluster.Client.Routes().GetAsync("failing"))!.GivesUp!, [.. jobs]);
    }
}
