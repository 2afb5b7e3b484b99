namespace TimeMachine.Clients.Tests.Flows;

/// <summary>The jobs of a schedule take their turn in the lane of their type.</summary>
public sealed class ScheduleLaneTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Recurrence Hourly = new() { Every = Hour };

    private static readonly RouteSpec Hook = new RouteSpec { WebhookUrl = "https://shop.example/hook" }
        .WithRetries(new RetryPlan(100, over: TimeSpan.FromDays(2)));

    private readonly List<string> _done = [];
    private bool _isBroken = true;

    [Theory]
    [InlineData("option")]
    [InlineData("declaration")]
    [InlineData("call")]
    public async Task A_run_waits_behind_a_failing_job_of_its_lane(string source)
    {
        var run = new Invoice("ada", "run");
        await using var app = await TestApplication.StartAsync(builder =>
        {
            AddInvoices(builder, source == "option" ? new(run, Hourly) : null);
            _ = source == "declaration" ? builder.AddSchedule(run, Hourly, "ada") : builder;
        });
        if (source == "call")
        {
            await app.Jobs.RepeatAsync(run, Hourly, "ada");
        }

        await app.Jobs.ScheduleAsync(new Invoice("ada", "broken"), TimeSpan.Zero, "first");
        await app.Jobs.ScheduleAsync(new Invoice("bob", "other"), Hour, "first");

        await app.Cluster.AdvanceAsync(1.5 * Hour);
        Assert.Equal(["other"], _done);
        _isBroken = false;
        await app.Jobs.RunAsync<Invoice>("ada", "first");
        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));

        Assert.Equal(["other", "broken", "run"], _done);
    }

    [Fact]
    public async Task A_job_waits_behind_a_failing_run_and_the_alert_does_not()
    {
        await using var app = await TestApplication.StartAsync(builder => AddInvoices(builder).AddRoute("pager", Hook));
        var alerting = Hourly with { Alert = new(Hour, "pager"), Overlap = OverlapPolicy.Skip };
        await app.Jobs.RepeatAsync(new Invoice("ada", "broken"), alerting, "ada");
        await app.Jobs.ScheduleAsync(new Invoice("ada", "later"), 1.5 * Hour);

        await app.Cluster.AdvanceAsync(2.5 * Hour);

        Assert.Empty(_done);
        Assert.Contains(app.Cluster.Deliveries, delivery => delivery.Route == "pager");
    }

    [Fact]
    public async Task Manual_runs_and_backfills_wait_too_and_a_deleted_schedule_leaves_its_lane_usable()
    {
        await using var app = await TestApplication.StartAsync(builder => AddInvoices(builder));
        var (schedules, now) = (app.Jobs.SchedulesOf<Invoice>(), app.Cluster.Time.GetUtcNow());
        await app.Jobs.ScheduleAsync(new Invoice("ada", "broken"), TimeSpan.Zero, "first");
        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        await app.Jobs.RepeatAsync(new Invoice("ada", "run"), new() { Cron = "@hourly" }, "ada");
        await schedules.RunAsync("ada");
        await schedules.BackfillAsync("ada", now - Hour, now - (Hour / 2));

        // The job of the next time exists already, and is withdrawn from the lane.
        await app.Cluster.AdvanceAsync(Hour - TimeSpan.FromMilliseconds(1_100));
        Assert.Equal(3, (await app.Cluster.Client.Jobs("invoice").GetLaneAsync("ada")).WaitingCount);
        await schedules.DeleteAsync("ada");
        await app.Jobs.CancelAsync<Invoice>("ada", "first");
        await app.Cluster.AdvanceAsync(2 * Hour);

        Assert.Equal(["run", "run"], _done);
        Assert.Empty(await app.Cluster.Client.ListLanesAsync());
    }

    [Fact]
    public async Task A_schedule_keeps_the_limits_of_its_lane_through_a_patch_until_the_lane_is_reset()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddRoute("hook", Hook));
        var (schedules, lane) = (app.Cluster.Client.Schedules("c"), new JobLane("ada") { Concurrency = 1, Gap = Hour });
        await schedules.PutAsync(new() { Id = "ada", Route = "hook", Meta = "1", Cron = "@daily", Lane = lane });

        var patched = await schedules.PatchAsync("ada", new() { Cron = "@hourly" });
        var reset = await schedules.PatchAsync("ada", new() { Reset = ["lane"] });
        var refusal = await Assert.ThrowsAsync<TimeMachineException>(
            () => schedules.PutAsync(patched with { Id = "bob" }));

        Assert.Equal(lane, patched.Lane);
        Assert.Null(reset.Lane);
        Assert.Contains("lane.key must be the schedule's id", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_enqueue_sees_the_unfinished_run_of_the_types_own_schedule()
    {
        var job = new Invoice("ada", "broken");
        await using var app = await TestApplication.StartAsync(builder => AddInvoices(builder, new(job, Hourly)));

        await app.Cluster.AdvanceAsync(1.5 * Hour);

        Assert.False(await app.Jobs.EnqueueAsync(job, "by-hand"));
    }

    [Theory]
    [InlineData(false, "Use 'ada' as the schedule's id")]
    [InlineData(true, "shares its lanes")]
    public async Task A_schedule_that_cannot_be_in_its_lane_is_refused(bool sharesLanes, string remedy)
    {
        var (job, id) = (new Invoice("ada", "run"), sharesLanes ? "ada" : "weekly");
        await using var app = await TestApplication.StartAsync(builder => Add(builder));

        var ofCall = await Assert.ThrowsAsync<InvalidOperationException>(() => app.Jobs.RepeatAsync(job, Hourly, id));
        var ofStart = await Assert.ThrowsAsync<InvalidOperationException>(
            () => TestApplication.StartAsync(builder => Add(builder).AddSchedule(job, Hourly, id)));

        Assert.Contains(remedy, ofCall.Message, StringComparison.Ordinal);
        Assert.Equal(ofCall.Message, ofStart.Message);

        TimeMachineBuilder Add(TimeMachineBuilder builder) =>
            sharesLanes ? AddInvoices(builder).ShareLanes<Invoice>("customers") : AddInvoices(builder);
    }

    private TimeMachineBuilder AddInvoices(TimeMachineBuilder builder, JobSchedule<Invoice>? schedule = null) =>
        builder.AddJobType<Invoice>(
            Write, new() { Name = "invoice", Route = Hook, Lane = job => job.Customer, Schedule = schedule });

    private void Write(Invoice job) =>
        _done.Add(job.Text == "broken" && _isBroken ? throw new IOException("The printer is off.") : job.Text);

    private sealed record Invoice(string Customer, string Text);
}
