using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Options, follow-up jobs, and the middleware of scheduling.</summary>
public sealed class SchedulingTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_handler_that_fails_after_its_follow_up_has_finished_succeeds_in_its_next_attempt()
    {
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<PaymentTimeout>("timeouts", "work").AddHandler<PaymentTimeout, FailsOnce>()
            .AddJob<Receipt>("receipts", "work").AddHandler<Receipt, InboxHandler<Receipt>>()
            .AddWorker("work").Services.AddSingleton(inbox));
        await app.Jobs.ScheduleAsync(new PaymentTimeout(42), TimeSpan.Zero, "a");

        await app.Cluster.AdvanceAsync(2 * Hour);

        var job = (await app.Jobs.GetAsync<PaymentTimeout>("a"))!.Details;
        Assert.Equal((JobState.Succeeded, 2), (job.State, job.AttemptCount));
        Assert.Equal([new Receipt(42)], inbox);
    }

    [Fact]
    public async Task Scheduling_once_needs_an_id_and_refuses_other_data()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJob<Receipt>("receipts", "work"));
        var options = new NewJobOptions { Id = "a", After = Hour };

        Assert.True(await app.Jobs.ScheduleOnceAsync(new Receipt(1), options));
        await app.Cluster.AdvanceAsync(Hour / 2);
        Assert.False(await app.Jobs.ScheduleOnceAsync(new Receipt(1), options));
        await app.Jobs.CancelAsync<Receipt>("a");
        Assert.False(await app.Jobs.ScheduleOnceAsync(new Receipt(1), options));
        await Assert.ThrowsAsync<TimeMachineException>(() => app.Jobs.ScheduleOnceAsync(new Receipt(2), options));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => app.Jobs.ScheduleOnceAsync(new Receipt(1), new()));
    }

    [Fact]
    public async Task Options_add_tags_to_those_of_the_type_and_have_only_one_time()
    {
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<Receipt>("receipts", "work", _ => new() { ["a"] = "type", ["b"] = "type" }));
        var (at, tags) = (app.Cluster.Time.GetUtcNow() + Hour, new Dictionary<string, string> { ["b"] = "own" });
        var options = new NewJobOptions { Id = "a", At = at, Tags = tags };

        Assert.Equal(SetOutcome.Created, await app.Jobs.SetAsync(new Receipt(1), options));

        var job = (await app.Jobs.GetAsync<Receipt>("a"))!.Details;
        Assert.Equal((at, "type", "own"), (job.TriggerTime, job.Tags!["a"], job.Tags["b"]));
        await Assert.ThrowsAsync<ArgumentException>(
            () => app.Jobs.ScheduleAsync(new Receipt(1), options with { After = Hour }));
    }

    [Fact]
    public async Task Middleware_carries_the_tenant_of_a_scope_to_the_handler_on_every_way_of_scheduling()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<Receipt>("receipts", "work").AddHandler<Receipt, TenantHandler>().AddWorker("work")
            .AddSchedulingMiddleware<TenantTagger>().AddOutbox<Books>(Timeout.InfiniteTimeSpan)
            .Services.AddScoped<Tenant>().AddSingleton(inbox).AddDbContext<Books>(db => db.UseSqlite(connection)));
        await using var scope = app.Services.CreateAsyncScope();
        var (services, at) = (scope.ServiceProvider, app.Cluster.Time.GetUtcNow() + Hour);
        var (jobs, books) = (services.GetRequiredService<IJobScheduler>(), services.GetRequiredService<Books>());
        services.GetRequiredService<Tenant>().Name = "Doe, Jane";
        await books.Database.EnsureCreatedAsync();

        await jobs.ScheduleAsync(new Receipt(1), Hour);
        await jobs.ScheduleManyAsync([new NewJob<Receipt>(new(2), at)]);
        await jobs.ReplaceAsync(new Receipt(3), at, "3");
        await jobs.SetAsync(new Receipt(4), at, "4");
        await jobs.ScheduleOnceAsync(new Receipt(5), new() { Id = "5" });
        await jobs.RepeatAsync(new Receipt(6), new Recurrence { Every = 24 * Hour, StartAt = at }, "6");
        services.GetRequiredService<JobOutbox<Books>>().Schedule(new Receipt(7), at);
        services.GetRequiredService<JobOutboxFactory>().For(books).Schedule(new Receipt(8), at);
        await books.SaveChangesAsync();
        await app.Services.GetRequiredService<OutboxRelay<Books>>().FlushAsync();
        await app.Cluster.AdvanceAsync(Hour);

        Assert.Equal(Enumerable.Range(1, 8).Select(order => $"{order} Doe%2C Jane"), inbox.Cast<string>().Order());
    }

    private sealed record Receipt(int Order);

    private sealed class FailsOnce(IJobScheduler jobs) : JobHandler<PaymentTimeout>
    {
        public override async Task<JobOutcome> HandleAsync(
            PaymentTimeout job, AttemptContext context, CancellationToken token)
        {
            await jobs.ScheduleOnceAsync(new Receipt(job.Order), new() { Id = $"receipt-{job.Order}" }, token);
            return context.Attempt == 1 ? JobOutcome.RetryAfter(Hour) : JobOutcome.Done;
        }
    }

    private sealed class Tenant
    {
        public string Name { get; set; } = "";
    }

    private sealed class TenantTagger(Tenant tenant) : ISchedulingMiddleware
    {
        public JobSpec Prepare(JobSpec job, object data) => job.WithTag("tenant", tenant.Name);
    }

    private sealed class TenantHandler(Inbox inbox) : JobHandler<Receipt>
    {
        public override Task<JobOutcome> HandleAsync(Receipt job, AttemptContext context, CancellationToken token)
        {
            inbox.Enqueue($"{job.Order} {context.Tags["tenant"]}");
            return Task.FromResult(JobOutcome.Done);
        }
    }

    private sealed class Books(DbContextOptions<Books> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddTimeMachineOutbox();
    }
}
