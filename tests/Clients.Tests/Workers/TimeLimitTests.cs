namespace TimeMachine.Clients.Tests.Workers;

/// <summary>Routes whose attempts have no time limit, on a test server.</summary>
public sealed class TimeLimitTests
{
    private static readonly RouteSpec Unlimited = RouteSpec.ForWorkers with { Timeout = Timeout.InfiniteTimeSpan };

    [Fact]
    public async Task A_job_type_can_have_no_time_limit()
    {
        var ranCount = 0;
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType<PaymentTimeout>(
            (PaymentTimeout _) => { ranCount++; }, new() { Timeout = Timeout.InfiniteTimeSpan }));

        await app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero);
        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var route = await RoutesOf(app).GetAsync("payment-timeout");
        Assert.Equal((1, Timeout.InfiniteTimeSpan), (ranCount, route!.Spec.Timeout));
    }

    [Fact]
    public async Task A_pulled_job_has_a_timeout_that_fits_the_timers_of_older_workers()
    {
        TimeSpan? seen = null;
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddRoute("work", Unlimited).AddJob<int>("numbers", "work").AddWorker("work", new(), _ => (job, _) =>
            {
                seen = job.Timeout;
                return Task.FromResult(JobOutcome.Done);
            }));

        await app.Jobs.ScheduleAsync(1, TimeSpan.Zero);
        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(TimeSpan.FromMilliseconds(int.MaxValue), seen);
    }

    [Theory]
    [InlineData(false, -1, "only with the type pull")]
    [InlineData(true, -2, "timeout_ms")]
    [InlineData(true, 0, "timeout_ms")]
    [InlineData(true, int.MaxValue, "timeout_ms")]
    public async Task Other_ways_to_remove_the_limit_are_refused(bool isPull, int timeoutMs, string reason)
    {
        await using var app = await TestApplication.StartAsync(static _ => { });
        var route = isPull ? RouteSpec.ForWorkers : new RouteSpec { WebhookUrl = "https://shop.example/hook" };

        var refusal = await Assert.ThrowsAsync<TimeMachineException>(
            () => RoutesOf(app).PutAsync("r", route with { Timeout = TimeSpan.FromMilliseconds(timeoutMs) }));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static RoutesClient RoutesOf(TestApplication app) =>
        app.Services.GetRequiredService<TimeMachineClient>().Routes();
}
