using System.Text.Json;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using TimeMachine.Clients.Tests.Options;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Registration;

/// <summary><c>AddJobType</c> beside the other features, on the clock of a test server.</summary>
public sealed class JobTypeTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private readonly Inbox _inbox = new();

    [Fact]
    public async Task One_call_runs_a_job_and_keeps_it()
    {
        using var log = new LogLines();
        await using var app = await TestApplication.StartAsync(builder =>
        {
            builder.AddJobType((PaymentTimeout job, Inbox inbox) => inbox.Enqueue(job)).Services.AddSingleton(_inbox);
            log.AddTo(builder);
        });
        await app.Jobs.ScheduleAsync(new PaymentTimeout(42), Hour, "a");

        await app.Cluster.AdvanceAsync(Hour);

        var delivery = Assert.Single(app.Cluster.Deliveries);
        var job = (await app.Jobs.GetAsync<PaymentTimeout>("a"))!;
        Assert.Equal([new PaymentTimeout(42)], _inbox);
        Assert.Equal(("payment-timeout", "payment-timeout"), (delivery.Collection, delivery.Route));
        Assert.Equal((JobState.Succeeded, 42), (job.Details.State, job.Data!.Order));
        Assert.Empty(log);
    }

    [Fact]
    public async Task The_options_give_a_type_its_name_retries_timeout_lane_and_tags()
    {
        await using var app = await TestApplication.StartAsync(timeMachine =>
        {
            timeMachine.AddJobType<Invoice, InvoiceSender>(new()
            {
                Name = "invoices",
                Retries = new(10, over: TimeSpan.FromHours(4)),
                Timeout = TimeSpan.FromMinutes(5),
                Lane = job => job.Customer,
                Tags = job => new() { ["customer"] = job.Customer },
            });
            timeMachine.Services.AddSingleton(_inbox);
        });
        await app.Jobs.ScheduleAsync(new Invoice("ada", Number: 0), TimeSpan.Zero, "bad");
        await app.Jobs.ScheduleAsync(new Invoice("ada", Number: 1), TimeSpan.FromSeconds(1), "next");
        await app.Jobs.ScheduleAsync(new Invoice("bob", Number: 2), TimeSpan.FromSeconds(2), "other");

        await app.Cluster.AdvanceAsync(9 * Hour);

        var route = (await app.Cluster.Client.Routes().GetAsync("invoices"))!;
        Assert.Equal(TimeSpan.FromMinutes(5), route.Spec.Timeout);
        Assert.Equal(11, app.Cluster.Deliveries.Count(delivery => delivery.JobId == "{ada}bad"));
        Assert.Equal([new Invoice("bob", 2), new Invoice("ada", 1)], _inbox);
        Assert.Equal(2, (await app.Jobs.CountAsync<Invoice>(JobSearch.ByTag("customer", "ada"))).Total);
    }

    [Fact]
    public async Task A_schedule_has_the_name_of_its_type()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType<PaymentTimeout>(
            (AttemptContext context) => _inbox.Enqueue(context.NominalTime!.Value.Hour),
            new() { Schedule = new(new PaymentTimeout(0), cron: "0 9,10 * * *") }));

        await app.Cluster.AdvanceAsync(12 * Hour);

        Assert.Equal([9, 10], _inbox);
        Assert.NotNull(await app.Jobs.SchedulesOf<PaymentTimeout>().GetAsync("payment-timeout"));
    }

    [Fact]
    public async Task A_dead_job_is_reported_to_the_handler_of_notifications()
    {
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJobType<JobNotification>((JobNotification job) => _inbox.Enqueue(job.JobId), new() { Name = "alerts" })
            .AddJobType<Invoice, InvoiceSender>(
                new() { Retries = RetryPlan.None, Route = RouteSpec.ForWorkers with { OnDead = "alerts" } })
            .Services.AddSingleton(_inbox));
        await app.Jobs.ScheduleAsync(new Invoice("ada", Number: 0), TimeSpan.Zero, "bad");

        await app.Cluster.AdvanceAsync(Hour);

        Assert.Equal(["bad"], _inbox);
        Assert.Equal(["job-type-tests.invoice", "alerts"], app.Cluster.Deliveries.Select(delivery => delivery.Route));
    }

    [Fact]
    public async Task A_handler_schedules_a_job_with_a_lane_through_the_outbox_of_its_scope()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJobType(async (PaymentTimeout job, JobOutbox<NoteDb> outbox, NoteDb db) =>
            {
                outbox.Schedule(new Invoice("ada", job.Order), Hour, "a");
                await db.SaveChangesAsync();
            })
            .AddJobType<Invoice, InvoiceSender>(new() { Lane = job => job.Customer })
            .AddOutbox<NoteDb>()
            .Services.AddSingleton(_inbox).AddDbContext<NoteDb>(db => db.UseSqlite(connection)));
        await using var scope = app.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<NoteDb>().Database.EnsureCreatedAsync();
        await app.Jobs.ScheduleAsync(new PaymentTimeout(7), Hour);

        await app.Cluster.AdvanceAsync(2 * Hour);

        Assert.Equal([new Invoice("ada", 7)], _inbox);
        Assert.Equal("{ada}a", app.Cluster.Deliveries[^1].JobId);
    }

    [Fact]
    public async Task A_route_with_an_address_delivers_by_webhook()
    {
        using var log = new LogLines();
        await using var app = await TestApplication.StartAsync(builder => log.AddTo(builder.AddJobType<PaymentTimeout>(
            (PaymentTimeout job) => _inbox.Enqueue(job),
            new() { Route = new() { WebhookUrl = "https://shop.example/hook" } })));
        await app.Jobs.ScheduleAsync(new PaymentTimeout(7), Hour);

        await app.Cluster.AdvanceAsync(Hour);

        Assert.Equal([new PaymentTimeout(7)], _inbox);
        Assert.Equal(204, Assert.Single(app.Cluster.Deliveries).Status);
        Assert.DoesNotContain(log, line => line.Contains("handler", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{}""", "'number'")]
    [InlineData("""{"number":0}""", "'customer'")]
    [InlineData("""{"number":0,"customer":"ada","to":{}}""", "'street'")]
    [InlineData("""{"number":0,"client":"ada"}""", "FormerName")]
    [InlineData("""{"number":0,"customer":"ada"}""", null)]
    [InlineData("""{"Number":0,"user":"ada","to":{"street":""},"unknown":null}""", null)]
    public async Task A_missing_required_member_fails_the_attempt(string meta, string? named)
    {
        await using var app = await TestApplication.StartAsync(builder =>
            builder.AddJobType<Parcel>((Parcel job) => _inbox.Enqueue(job), new() { Name = "parcels" }));
        await app.Cluster.Client.Jobs("parcels").CreateAsync(
            new JobSpec { Route = "parcels", Delay = TimeSpan.Zero, Meta = meta });

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var delivery = Assert.Single(app.Cluster.Deliveries);
        Assert.Equal(named is null ? 1 : 0, _inbox.Count);
        Assert.Equal(named is not null, delivery.Exception is JsonException);
        Assert.Contains(named ?? "", delivery.Error ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_type_of_AddJob_needs_its_required_members_too()
    {
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<Parcel>("parcels", "work").AddHandler<Parcel, InboxHandler<Parcel>>().AddWorker("work")
            .Services.AddSingleton(_inbox));
        await app.Cluster.Client.Jobs("parcels").CreateAsync(
            new JobSpec { Route = "work", Delay = TimeSpan.Zero, Meta = "{}" });

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Empty(_inbox);
        Assert.Contains("lacks 'number'", Assert.Single(app.Cluster.Deliveries).Error);
    }

    [Fact]
    public async Task A_renamed_type_with_its_former_name_gets_the_jobs_of_both_names()
    {
        await using var app = await TestApplication.StartAsync(timeMachine =>
        {
            timeMachine.AddJobType((PaymentTimeout job) => _inbox.Enqueue(job));
            timeMachine.AddFormerCollection<PaymentTimeout>("order-timeout")
                .AddRoute("order-timeout", RouteSpec.ForWorkers).AddWorker("order-timeout");
        });
        await app.Cluster.Client.Jobs("order-timeout").CreateAsync(
            new JobSpec { Route = "order-timeout", Delay = Hour, Meta = """{"order":1}""" });
        await app.Jobs.ScheduleAsync(new PaymentTimeout(2), 2 * Hour);

        await app.Cluster.AdvanceAsync(2 * Hour);

        Assert.Equal([new PaymentTimeout(1), new PaymentTimeout(2)], _inbox);
    }

    [Fact]
    public async Task Each_of_many_types_gets_only_its_own_jobs()
    {
        Type[] parts = [typeof(int), typeof(long), typeof(bool), typeof(byte), typeof(string), typeof(Guid)];
        var types = parts.SelectMany(_ => parts, (one, other) => typeof(Pair<,>).MakeGenericType(one, other)).ToList();
        var record = new Action<int>(Record).Method.GetGenericMethodDefinition();
        await using var app = await TestApplication.StartAsync(builder => types.ForEach(type => builder.AddJobType(
            record.MakeGenericMethod(type).CreateDelegate(typeof(Action<>).MakeGenericType(type), this))));
        foreach (var (index, type) in types.Index())
        {
            var name = JobTypeNames.Of(type);
            await app.Cluster.Client.Jobs(name).CreateAsync(new() { Route = name, Delay = index * Hour, Meta = "{}" });
        }

        await app.Cluster.AdvanceAsync(types.Count * Hour);

        Assert.Equal(types, _inbox.Select(job => job!.GetType()));
    }

    private void Record<T>(T job) => _inbox.Enqueue(job);

    private sealed record Invoice(string Customer, int Number);

    private sealed record Parcel(int Number, [FormerName("User")] string Customer, Address? To, int Weight = 1)
    {
        public string Service { get; init; } = "standard";
    }

    private sealed record Address(string Street);

    private sealed class InvoiceSender(Inbox inbox)
    {
        public void Handle(Invoice job) => inbox.Enqueue(job.Number > 0 ? job : throw new IOException("No number."));
    }
}
