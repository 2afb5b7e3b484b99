using Shop;
using TimeMachine.Clients.Tests.Typed;

namespace TimeMachine.Clients.Tests.Flows;

/// <summary>Debounce, opening hours, alerts and the forecast in the .NET client.</summary>
public sealed class TypedFlowTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Edits_that_keep_coming_are_indexed_after_the_longest_wait_and_after_the_last_one()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJob<Edit>("index", "hook"));
        app.Cluster.RespondWith(HttpStatusCode.OK);

        for (var number = 0; number < 10; number++)
        {
            await Flow.IndexAfterEditAsync(app.Jobs, new Edit(2 * number));
            await app.Cluster.AdvanceAsync(4 * Second);
            await Flow.IndexAfterEditAsync(app.Jobs, new Edit((2 * number) + 1));
            await app.Cluster.AdvanceAsync(3 * Second);
        }

        await app.Cluster.AdvanceAsync(Hour);

        Assert.Equal(["""{"number":16}""", """{"number":19}"""], app.Cluster.Deliveries.Select(sent => sent.Meta));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_handler_schedules_its_own_id_again(bool hasWorker)
    {
        await using var app = await TestApplication.StartAsync(builder =>
        {
            builder.AddJob<Edit>("index", "work").ShareLanes<Edit>("documents").AddHandler<Edit, Repeating>();
            _ = hasWorker ? builder.AddWorker("work") : builder;
        });
        await Assert.ThrowsAsync<ArgumentException>(() => app.Jobs.DebounceAsync(new Edit(1), TimeSpan.Zero, "{k}a"));
        await app.Jobs.DebounceAsync(new Edit(1), new NewJobOptions { Id = "a", Lane = "k" });

        await app.Cluster.AdvanceAsync(5 * Hour);

        Assert.Equal([0, 1, 2], app.Cluster.Deliveries.Select(sent => sent.SentAt.Hour));
        Assert.All(app.Cluster.Deliveries, sent => Assert.Equal(("{k}index:a", null), (sent.JobId, sent.Exception)));
        Assert.Equal(JobState.Succeeded, (await app.Jobs.GetAsync<Edit>("{k}index:a"))!.Details.State);
    }

    [Fact]
    public async Task The_sample_runs_an_order_in_its_lane_and_the_report_at_the_opening()
    {
        await using var app = await TestApplication.StartAsync(builder =>
        {
            Flow.AddOrderJobs(builder);
            Flow.AddNightlyReport(builder);
        });
        await Flow.ScheduleOrderAsync(app.Jobs);

        await app.Cluster.AdvanceAsync(11 * Hour);

        Assert.Equal(
            [("customers", "payments", 0), ("customers", "shipments", 0), ("sales-report", "sales-report", 8)],
            app.Cluster.Deliveries.Select(sent => (sent.Collection, sent.Route, sent.SentAt.Hour)));
    }

    [Fact]
    public async Task Declared_hours_hold_a_job_until_the_opening_and_the_forecast_shows_it()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddReports());
        var (client, opening) = (app.Cluster.Client, app.Cluster.Time.GetUtcNow() + (8 * Hour));

        var forecast = await client.GetForecastAsync(new() { Window = 4 * Hour, Step = Hour, Route = "office" });
        await app.Cluster.AdvanceAsync(3 * Hour);

        Assert.Equal([0, 0, 1, 0], forecast.Coming);
        var estimate = Assert.Single(forecast.Routes).Estimate;
        Assert.Equal(1, estimate.OutsideHours);
        Assert.InRange(estimate.WaitMax!.Value, 5 * Hour, 7 * Hour);
        var route = (await client.Routes().GetAsync("office"))!;
        Assert.Equal((false, opening, opening + (8 * Hour)), (route.IsOpenNow, route.OpensAt, route.ClosesAt));
        Assert.Equal(HoursRange.OnWeekdays("09:00", "17:00").Days, Assert.Single(route.Spec.Hours!.Open).Days);
        var job = await app.Jobs.ListAsync<SalesReport>().FirstAsync(job => job.Details.TriggerTime < opening);
        Assert.Equal((true, opening), (job.Details.WaitsForOpening, job.Details.NextAttemptAt));
    }

    [Fact]
    public async Task A_declared_alert_is_sent_when_no_worker_runs_the_schedule()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddReports());
        app.Cluster.RespondWith(HttpStatusCode.OK);
        var deadline = app.Cluster.Time.GetUtcNow() + (10 * Hour);

        await app.Cluster.AdvanceAsync(11 * Hour);

        Assert.Equal("alerts", Assert.Single(app.Cluster.Deliveries).Route);
        var schedule = await app.Cluster.Client.ListOverdueSchedulesAsync().SingleAsync();
        Assert.Equal((true, deadline, null), (schedule.IsOverdue, schedule.OverdueSince, schedule.LastSuccessAt));
        Assert.Equal(new OverdueAlert(2 * Hour, "alerts") { OnRecovery = true }, schedule.Alert);
    }

    [Fact]
    public async Task The_end_of_a_declared_alert_reaches_the_handler_of_notifications()
    {
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder =>
        {
            builder.AddReports();
            builder.AddHandler<SalesReport, SlowReport>().AddWorker("office");
            builder.AddHandler<JobNotification, InboxHandler<JobNotification>>().Services.AddSingleton(inbox);
        });

        await app.Cluster.AdvanceAsync(12 * Hour);

        Assert.Equal(
            [NotificationKind.ScheduleOverdue, NotificationKind.ScheduleRecovered],
            inbox.Cast<JobNotification>().Select(notification => notification.Kind));
    }

    private sealed class SlowReport : JobHandler<SalesReport>
    {
        public override Task<JobOutcome> HandleAsync(
            SalesReport job, AttemptContext context, CancellationToken cancellationToken) =>
            Task.FromResult(context.Attempt == 1 ? JobOutcome.Postpone(3 * Hour) : JobOutcome.Done);
    }

    private sealed class Repeating(IJobScheduler jobs) : JobHandler<Edit>
    {
        public override async Task<JobOutcome> HandleAsync(
            Edit job, AttemptContext context, CancellationToken cancellationToken)
        {
            if (job.Number < 3)
            {
                var again = new NewJobOptions { Id = context.JobId, Lane = "k", After = Hour };
                var next = await jobs.DebounceAsync(new Edit(job.Number + 1), again, null, cancellationToken);
                var running = await jobs.GetAsync<Edit>(context.JobId, cancellationToken);
                Assert.Equal(new NextVersion(next.Version, next.TriggerTime), running!.Details.Successor);
            }

            return JobOutcome.Done;
        }
    }
}
