namespace TimeMachine.Clients.Tests.Testing;

/// <summary>A schedule's newer run replaces those that wait for a retry. The schedule runs every minute.</summary>
public sealed class ReplacedRetryTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly Recurrence Replacing = new() { Cron = "* * * * *", ReplaceRetries = true };

    private JobOutcome _outcome = JobOutcome.RetryAfter(TimeSpan.FromHours(1));

    [Theory]
    [InlineData(OverlapPolicy.Allow, false, 45)]
    [InlineData(OverlapPolicy.Allow, true, 1)]
    [InlineData(OverlapPolicy.Skip, true, 1)]
    [InlineData(OverlapPolicy.Wait, true, 1)]
    public async Task After_an_outage_only_the_newest_run_is_left(OverlapPolicy overlap, bool replaces, int leftCount)
    {
        await using var app = await StartAsync(Replacing with { Overlap = overlap, ReplaceRetries = replaces });

        await app.Cluster.AdvanceAsync(45 * Minute);

        var left = await app.Jobs.ListAsync<Scan>(new() { State = JobState.Retrying }).ToListAsync();
        Assert.Equal((45, leftCount), (app.Cluster.Deliveries.Count, left.Count));
        Assert.Equal(app.Cluster.Time.GetUtcNow(), left.Max(job => job.Details.NominalTime));
    }

    [Fact]
    public async Task Runs_whose_webhook_cannot_connect_are_replaced_too()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        await cluster.Client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example" });
        cluster.DeliverTo((_, _) => throw new HttpRequestException(HttpRequestError.ConnectionError));
        var spec = new ScheduleSpec(Replacing) { Id = "s", Route = "hook", Meta = "{}" };
        await cluster.Client.Schedules("scans").PutAsync(spec);

        await cluster.AdvanceAsync(4.5 * Minute);

        Assert.Single((await cluster.Client.Schedules("scans").GetAsync("s"))!.OpenJobs);
    }

    [Fact]
    public async Task A_postponed_run_has_not_failed_and_stays()
    {
        _outcome = JobOutcome.Postpone(TimeSpan.FromHours(1));
        await using var app = await StartAsync(Replacing with { Overlap = OverlapPolicy.Skip });

        await app.Cluster.AdvanceAsync(3 * Minute);

        var schedule = await ScheduleOf(app);
        Assert.Equal((1, 2), (schedule.CreatedCount, schedule.SkippedCount));
        Assert.Empty(schedule.FinishedJobs);
    }

    [Fact]
    public async Task A_pause_just_before_the_next_time_keeps_the_retry()
    {
        await using var app = await StartAsync(Replacing);
        await app.Cluster.AdvanceAsync((2 * Minute) - TimeSpan.FromMilliseconds(100));

        await app.Jobs.SchedulesOf<Scan>().PauseAsync("scan");
        await app.Cluster.AdvanceAsync(Minute);

        Assert.Equal(JobState.Retrying, (await app.Jobs.ListAsync<Scan>().SingleAsync()).Details.State);
    }

    [Fact]
    public async Task A_time_that_waits_for_a_running_job_begins_when_that_fails()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        var (client, schedules) = (cluster.Client, cluster.Client.Schedules("scans"));
        await client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        var waiting = Replacing with { Overlap = OverlapPolicy.Wait, Cron = null, Every = TimeSpan.FromSeconds(2) };
        await schedules.PutAsync(new ScheduleSpec(waiting) { Id = "s", Route = "work", Meta = "{}" });
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(2));
        Schedule? during = null;

        await client.Worker("work").RunOneAsync(FailAfterTheNextTimeAsync, default);
        await cluster.AdvanceAsync(TimeSpan.FromMilliseconds(500));

        var after = (await schedules.GetAsync("s"))!;
        Assert.Equal(("job", 1), (during!.WaitingFor, during.CreatedCount));
        Assert.Equal((2, JobState.Cancelled), (after.CreatedCount, Assert.Single(after.FinishedJobs).State));

        async Task<JobOutcome> FailAfterTheNextTimeAsync(PulledJob job, CancellationToken token)
        {
            await cluster.AdvanceAsync(TimeSpan.FromMilliseconds(2_100), token);
            during = await schedules.GetAsync("s", token);
            return JobOutcome.RetryAfter(TimeSpan.FromHours(1));
        }
    }

    [Fact]
    public async Task Replaced_runs_do_not_put_off_the_alert()
    {
        await using var app = await StartAsync(Replacing with { Alert = new(3 * Minute, Route: "alerts") });

        await app.Cluster.AdvanceAsync(5 * Minute);

        Assert.Equal(app.Cluster.Time.GetUtcNow() - Minute, (await ScheduleOf(app)).OverdueSince);
    }

    private static async Task<Schedule> ScheduleOf(TestApplication app) =>
        (await app.Jobs.SchedulesOf<Scan>().GetAsync("scan"))!;

    private Task<TestApplication> StartAsync(Recurrence recurrence) => TestApplication.StartAsync(builder => builder
        .AddRoute("alerts", RouteSpec.ForWorkers)
        .AddJobType<Scan>(() => _outcome, new() { Name = "scan", Schedule = new(new Scan(1), recurrence) }));

    private sealed record Scan(int Library);
}
