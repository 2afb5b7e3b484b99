using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Options;
using TimeMachine.Clients.Tests.Reminders;
using TimeMachine.Clients.Tests.Silos;
using TimeMachine.MassTransit;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Notifications and alerts are stored in the collection of a job type, but are not jobs of that type.
/// </summary>
public sealed class NotificationTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly RouteSpec Hook = new() { WebhookUrl = "http://localhost/hook" };
    private readonly Inbox _inbox = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_notification_about_a_dead_job_goes_to_the_handler_of_notifications(bool hasWorker)
    {
        await using var app = await StartAsync(hasWorker, builder => AddPager(AddPurges(builder)));
        var created = await app.Jobs.ScheduleAsync(new Purge(365), TimeSpan.Zero, "a");

        await app.Cluster.AdvanceAsync(Minute);

        var notification = Assert.Single(_inbox.OfType<JobNotification>());
        Assert.Equal([new Purge(365), notification], _inbox);
        Assert.Equal(NotificationKind.JobDead, notification.Kind);
        Assert.Equal(("purges", "a", "work"), (notification.Collection, notification.JobId, notification.Route));
        Assert.Equal((created.TriggerTime, 1), (notification.TriggerTime, notification.AttemptCount));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_notification_without_a_handler_is_logged_and_waits(bool hasWorker)
    {
        using var log = new LogLines();
        await using var app = await StartAsync(hasWorker, builder => log.AddTo(AddPurges(builder)));
        await app.Jobs.ScheduleAsync(new Purge(365), TimeSpan.Zero, "a");

        await app.Cluster.AdvanceAsync(Minute);

        Assert.Equal([new Purge(365)], _inbox);
        Assert.Contains(log, line => line.Contains("JobDead for the job 'a'", StringComparison.Ordinal));
        var waiting = await app.Cluster.Client.Jobs("purges").ListAsync(new() { Route = "alerts" }).SingleAsync();
        Assert.Null(waiting.FinishedAt);
        Assert.Null(await app.Jobs.GetAsync<Purge>(waiting.Id));
        Assert.Equal("a", (await app.Jobs.ListAsync<Purge>().SingleAsync()).Details.Id);
        Assert.Equal("a", (await app.Jobs.SearchAsync<Purge>().SingleAsync()).Details.Id);
    }

    [Theory]
    [InlineData(false, "alerts")]
    [InlineData(true, "alerts")]
    [InlineData(false, "work")]
    [InlineData(true, "work")]
    public async Task An_alert_goes_to_the_handler_of_notifications_on_any_route(bool hasWorker, string route)
    {
        await using var app = await StartAsync(hasWorker, builder => AddPager(AddPurges(builder)));
        await app.Cluster.Client.Routes().PatchAsync("work", RouteSpec.Unchanged, reset: ["on_dead"]);
        var nightly = new Recurrence { Cron = "1 0 * * *", Alert = new(Minute, route) };
        await app.Jobs.RepeatAsync(new Purge(365), nightly, "nightly");

        await app.Cluster.AdvanceAsync(5 * Minute);

        var alert = Assert.Single(_inbox.OfType<JobNotification>());
        Assert.Equal([new Purge(365), alert], _inbox);
        Assert.Equal((NotificationKind.ScheduleOverdue, "nightly"), (alert.Kind, alert.ScheduleId));
        Assert.Equal(Minute, alert.OverdueSince - alert.NominalTime);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_job_that_died_on_a_former_route_of_its_type_does_not_run_again(bool hasWorker)
    {
        await using var app = await StartAsync(
            hasWorker, builder => AddPager(builder.AddJob<Purge>("purges", "newer").AddHandler<Purge, Failing>()));

        await KillUntypedAsync(app);

        Assert.Equal(new Purge(365), Assert.Single(_inbox.OfType<Purge>()));
        Assert.Single(_inbox.OfType<JobNotification>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_type_of_the_notifications_own_route_keeps_getting_it(bool hasWorker)
    {
        await using var app = await StartAsync(
            hasWorker, builder => builder.AddJob<Obituary>("purges", "alerts").AddHandler<Obituary, Mourning>());

        await KillUntypedAsync(app);

        Assert.Equal([new Obituary("a", "dead", Missing: 0)], _inbox);
    }

    [Theory]
    [InlineData("newer", false, "")]
    [InlineData("newer", true, "JobNotification")]
    [InlineData("alerts", false, "Obituary")]
    [InlineData("alerts", true, "Obituary")]
    public async Task A_webhook_finds_its_handler_without_asking_the_cluster(
        string route, bool hasPager, string handled)
    {
        using var network = new WithoutReads();
        await using var app = await StartAsync(hasWorker: false, builder =>
        {
            builder.AddJob<Obituary>("purges", route).AddHandler<Obituary, Mourning>();
            builder.Services.AddSingleton(services => new TimeMachineClient(new()
            {
                Urls = { services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.Urls[0] },
                Handler = network,
            }));
            _ = hasPager ? AddPager(builder) : builder;
        });

        await KillUntypedAsync(app);

        Assert.Equal(handled, string.Join(' ', _inbox.Select(job => job!.GetType().Name)));
    }

    [Fact]
    public async Task Without_the_header_of_its_route_a_notification_does_not_reach_the_handler_of_jobs()
    {
        await using var app = await StartAsync(hasWorker: false, builder =>
        {
            AddPager(builder.AddJob<Purge>("purges", "newer").AddHandler<Purge, Failing>());
            builder.Services.AddSingleton<IStartupFilter, WithoutRouteHeader>();
        });

        await KillUntypedAsync(app);

        Assert.Equal(["Purge", "JobNotification"], _inbox.Select(job => job!.GetType().Name));
    }

    [Fact]
    public async Task A_notification_does_not_reach_a_grain()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(
            server, "shop", builder => AddPager(builder.AddGrainJob<string>("texts")));
        await server.Client.Routes().PatchAsync(GrainJobs.Route, RouteSpec.Unchanged with { AttemptsMax = 1 });
        var nightly = new Recurrence { Cron = "1 0 * * *", Alert = new(Minute, GrainJobs.Route) };
        await silo.Jobs.RepeatAsync(new GrainJob<string>("no grain", "text"), nightly, "nightly");

        await server.AdvanceAsync(5 * Minute);

        Assert.Equal("nightly", Assert.IsType<JobNotification>(Assert.Single(silo.Inbox)).ScheduleId);
    }

    [Fact]
    public async Task A_notification_on_the_route_of_reminders_is_no_tick()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server, "shop", silo =>
            AddPager(silo.UseTimeMachineReminders().Services.AddSingleton(_inbox).AddTimeMachine(_ => { })));
        await server.Client.Routes().PutAsync("work", Hook with { OnDead = "reminders" });
        server.RespondWith(HttpStatusCode.Gone);
        await server.Client.Jobs("texts").CreateAsync(new() { Route = "work", Meta = "1", Delay = TimeSpan.Zero });

        await server.AdvanceAsync(Minute);

        Assert.Equal(410, Assert.IsType<JobNotification>(Assert.Single(_inbox)).LastStatus);
    }

    [Fact]
    public async Task A_notification_about_a_scheduled_message_is_no_message()
    {
        // The application has no bus, so the handler of messages fails.
        await using var app = await StartAsync(
            hasWorker: false, builder => AddPager(builder.AddMessageScheduler("work", collection: "purges")));

        await KillUntypedAsync(app);

        Assert.Equal("a", Assert.IsType<JobNotification>(Assert.Single(_inbox)).JobId);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("a@dead-1")]
    [InlineData("{a}b@dead-1")]
    [InlineData("x{a}@dead-1")]
    public void A_job_with_the_meta_of_a_notification_is_an_ordinary_job(string id)
    {
        const string Meta = """{"db":"shop","collection":"c","schedule":"s","route":"r","state":"recovered"}""";

        Assert.Null(JobNotification.Of(id, Meta));
        Assert.Equal(NotificationKind.ScheduleRecovered, JobNotification.Of("{a}@dead-1", Meta)!.Kind);
    }

    private static TimeMachineBuilder AddPurges(TimeMachineBuilder builder) =>
        builder.AddJob<Purge>("purges", "work").AddHandler<Purge, Failing>();

    private static TimeMachineBuilder AddPager(TimeMachineBuilder builder) =>
        builder.AddHandler<JobNotification, InboxHandler<JobNotification>>();

    private static async Task KillUntypedAsync(TestApplication app)
    {
        var job = new JobSpec { Id = "a", Route = "work", Meta = """{"olderThanDays":365}""", Delay = TimeSpan.Zero };
        await app.Cluster.Client.Jobs("purges").CreateAsync(job);
        await app.Cluster.AdvanceAsync(Minute);
    }

    private Task<TestApplication> StartAsync(bool hasWorker, Action<TimeMachineBuilder> configure) =>
        TestApplication.StartAsync(builder =>
        {
            var route = hasWorker ? RouteSpec.ForWorkers : Hook;
            builder.AddRoute("alerts", route).AddRoute("work", route with { AttemptsMax = 1, OnDead = "alerts" });
            builder.Services.AddSingleton(_inbox);
            configure(hasWorker ? builder.AddWorker("work").AddWorker("alerts") : builder);
        });

    private sealed record Purge(int OlderThanDays = 0);

    private sealed record Obituary(string Id, string State, int Missing);

    private sealed class WithoutReads() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
            request.Method == HttpMethod.Get
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden))
                : base.SendAsync(request, token);
    }

    private sealed class WithoutRouteHeader : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use((http, rest) =>
            {
                http.Request.Headers.Remove("Time-Machine-Route");
                return rest(http);
            });
            next(app);
        };
    }

    private sealed class Failing(Inbox inbox) : JobHandler<Purge>
    {
        public override Task<JobOutcome> HandleAsync(Purge job, AttemptContext context, CancellationToken token)
        {
            inbox.Enqueue(job);
            return Task.FromResult(JobOutcome.Never);
        }
    }

    private sealed class Mourning(Inbox inbox) : JobHandler<Obituary>
    {
        public override Task<JobOutcome> HandleAsync(Obituary job, AttemptContext context, CancellationToken token)
        {
            if (!context.JobId.Contains("@dead-", StringComparison.Ordinal))
            {
                return Task.FromResult(JobOutcome.Never);
            }

            inbox.Enqueue(job);
            return Task.FromResult(JobOutcome.Done);
        }
    }
}
