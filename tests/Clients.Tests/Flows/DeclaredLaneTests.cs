using Shop;

namespace TimeMachine.Clients.Tests.Flows;

/// <summary>A job of a lane is found by the lane's key and by the id with which it was scheduled.</summary>
public sealed class DeclaredLaneTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_method_that_takes_an_id_takes_it_with_a_key(bool sharesLanes)
    {
        await using var app = await TestApplication.StartAsync(builder =>
        {
            builder.AddRoute("hook", new RouteSpec { WebhookUrl = "https://shop.example", KeepDelivered = true });
            builder.AddJob<Invoice>("invoices", route: "hook").AddLane<Invoice>(job => job.Customer);
            _ = sharesLanes ? builder.ShareLanes<Invoice>("customers") : builder;
        });
        var (jobs, later) = (app.Jobs, app.Cluster.Time.GetUtcNow() + (3 * Hour));
        await jobs.ScheduleAsync(new Invoice("ada"), Hour, "march");

        Assert.Equal(later - Hour, (await jobs.MoveAsync<Invoice>("ada", "march", 2 * Hour)).TriggerTime);
        Assert.Equal(later, (await jobs.MoveAsync<Invoice>("ada", "march", later)).TriggerTime);
        await jobs.RunAsync<Invoice>("ada", "march");
        await SendAsync(app, HttpStatusCode.Conflict);
        Assert.Equal(JobState.Dead, (await jobs.GiveUpAsync<Invoice>("ada", "march")).State);
        await jobs.RedriveAsync<Invoice>("ada", "march");
        await SendAsync(app, HttpStatusCode.OK);
        Assert.Equal(JobState.Succeeded, (await jobs.GetAsync<Invoice>("ada", "march"))!.Details.State);
        await jobs.ReplayAsync<Invoice>("ada", "march");
        await jobs.CancelAsync<Invoice>(lane: "ada", id: "march");
        Assert.Equal(JobState.Cancelled, (await jobs.GetAsync<Invoice>("ada", "march"))!.Details.State);
    }

    [Fact]
    public void No_method_that_takes_only_an_id_lacks_its_form_with_a_key()
    {
        var byId = typeof(IJobScheduler).GetMethods().Where(method => method.GetParameters() is [{ Name: "id" }, ..]);

        var byKey = typeof(JobSchedulerLanes).GetMethods().Where(method => method.IsStatic);

        Assert.Equal(byId.Select(method => method.Name).Order(), byKey.Select(method => method.Name).Order());
    }

    [Fact]
    public async Task A_miss_without_the_key_throws_instead_of_being_logged()
    {
        using var log = new LogLines();
        await using var app = await TestApplication.StartAsync(builder => log.AddTo(AddInvoices(builder)));
        await app.Jobs.ScheduleAsync(new Invoice("ada"), Hour, "march");

        Assert.Null(await app.Jobs.GetAsync<Invoice>("ada", "april"));
        await Assert.ThrowsAsync<ArgumentException>(() => app.Jobs.CancelAsync<Invoice>("march"));
        await Assert.ThrowsAsync<ArgumentException>(() => app.Jobs.GetAsync<Invoice>("march"));
        Assert.Empty(log);
    }

    [Fact]
    public async Task A_full_id_stays_in_its_lane_and_the_options_can_name_another_lane()
    {
        await using var app = await TestApplication.StartAsync(builder => AddInvoices(builder));

        var debounced = await app.Jobs.DebounceAsync(new Invoice("ada"), Hour, "{ada}march");
        var other = await app.Jobs.ScheduleAsync(new Invoice("ada"), new NewJobOptions { Id = "a", Lane = "bob" });

        Assert.Equal("ada", (await app.Jobs.GetAsync<Invoice>(debounced.Id))!.Details.Lane!.Key);
        Assert.Equal("{bob}a", other.Id);
    }

    [Fact]
    public async Task A_job_that_names_only_its_key_keeps_the_limits_and_fixed_ones_hold_until_they_are_removed()
    {
        await using var app = await TestApplication.StartAsync(builder => AddInvoices(builder));
        var (lanes, invoice) = (app.Cluster.Client.Jobs("invoices"), new Invoice("ada"));
        var wide = new NewJobOptions { After = Hour, Lane = new("ada") { Concurrency = 4 } };
        await app.Jobs.ScheduleAsync(invoice, wide);

        await app.Jobs.ScheduleAsync(invoice, Hour);
        await app.Jobs.ScheduleManyAsync([new NewJob<Invoice>(invoice, app.Cluster.Time.GetUtcNow() + Hour)]);
        await app.Jobs.SetAsync(invoice, Hour, "march");
        var kept = await lanes.GetLaneAsync("ada");
        await lanes.SetLaneLimitsAsync(new JobLane("ada") { Gap = Hour });
        await app.Jobs.ScheduleAsync(invoice, wide);
        var held = await lanes.GetLaneAsync("ada");
        var removed = await lanes.RemoveLaneLimitsAsync("ada");

        Assert.Equal((4, false), (kept.Concurrency, kept.HasFixedLimits));
        Assert.Equal((1, Hour, true), (held.Concurrency, held.Gap, held.HasFixedLimits));
        Assert.Equal((4, TimeSpan.Zero, false), (removed.Concurrency, removed.Gap, removed.HasFixedLimits));
    }

    [Fact]
    public async Task A_blocked_lane_says_since_when_a_job_waits()
    {
        await using var app = await TestApplication.StartAsync(builder => AddInvoices(builder));
        await app.Jobs.ScheduleAsync(new Invoice("ada"), TimeSpan.Zero);
        var second = await app.Jobs.ScheduleAsync(new Invoice("ada"), TimeSpan.FromSeconds(1));

        await SendAsync(app, HttpStatusCode.Conflict);

        Assert.Equal(second.TriggerTime, Assert.Single(await app.Cluster.Client.ListLanesAsync()).WaitingSince);
    }

    [Fact]
    public async Task A_search_finds_a_job_without_its_key_and_events_refuse_that_filter()
    {
        await using var app = await TestApplication.StartAsync(builder => AddInvoices(builder));
        await app.Jobs.ScheduleAsync(new Invoice("ada"), Hour, "march");
        await app.Jobs.ScheduleAsync(new Invoice("ada"), Hour, "april");
        var filter = new JobSearch { LaneId = "march" };
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        Assert.Equal("{ada}march", (await app.Jobs.SearchAsync<Invoice>(filter).SingleAsync()).Details.Id);
        await Assert.ThrowsAsync<TimeMachineException>(
            () => app.Cluster.Client.EventsAsync(filter, cancellationToken: patience.Token).FirstAsync().AsTask());
    }

    [Fact]
    public void A_lane_needs_a_registered_type_that_has_none_yet()
    {
        var builder = AddInvoices(new ServiceCollection().AddTimeMachine(_ => { }));

        Assert.Throws<ArgumentException>(() => builder.AddLane<Invoice>(_ => "k"));
        Assert.Throws<InvalidOperationException>(() => builder.AddLane<Edit>(_ => "k"));
    }

    private static TimeMachineBuilder AddInvoices(TimeMachineBuilder builder) =>
        builder.AddJob<Invoice>("invoices", "hook").AddLane<Invoice>(job => job.Customer);

    private static Task SendAsync(TestApplication app, HttpStatusCode status)
    {
        app.Cluster.RespondWith(status);
        return app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
    }

    private sealed record Invoice(string Customer);
}
