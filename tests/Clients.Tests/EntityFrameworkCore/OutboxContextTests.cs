using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>Tests pooled contexts on SQLite. The tests on PostgreSQL are in <c>Silo.Tests/Outbox</c>.</summary>
public sealed class OutboxContextTests : IAsyncLifetime
{
    private readonly SqliteConnection _connection = new("Data Source=:memory:");
    private readonly Messages _log = [];
    private TestApplication _app = null!;

    private IDbContextFactory<ShopDb> Contexts => _app.Services.GetRequiredService<IDbContextFactory<ShopDb>>();

    private JobOutboxFactory Outboxes => _app.Services.GetRequiredService<JobOutboxFactory>();

    public async ValueTask InitializeAsync()
    {
        await _connection.OpenAsync();
        _app = await TestApplication.StartAsync(builder => builder
            .AddJob<PaymentTimeout>("timeouts", "shop").ShareLanes<PaymentTimeout>("customers")
            .AddJob<string>("notes", "shop").AddOutbox<ShopDb>(pollEvery: Timeout.InfiniteTimeSpan)
            .Services.AddPooledDbContextFactory<ShopDb>(db => db.UseSqlite(_connection))
            .AddScoped(_ => Contexts.CreateDbContext()).AddSingleton<ILogger<JobOutbox<ShopDb>>>(_log));
        await using var db = await Contexts.CreateDbContextAsync();
        await db.Database.EnsureCreatedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        await _connection.DisposeAsync();
    }

    [Fact]
    public async Task A_job_is_saved_with_a_context_from_a_factory()
    {
        var (contexts, outboxes, token) = (Contexts, Outboxes, TestContext.Current.CancellationToken);

        await using var db = await contexts.CreateDbContextAsync(token);
        outboxes.For(db).Schedule(new PaymentTimeout(42), after: TimeSpan.FromMinutes(15), id: "order-42");
        await db.SaveChangesAsync(token);
        await _app.Services.GetRequiredService<OutboxRelay<ShopDb>>().FlushAsync();

        Assert.NotNull(await _app.Jobs.GetAsync<PaymentTimeout>("order-42"));
    }

    [Fact]
    public async Task A_job_keeps_its_lane_and_its_tags_and_a_cancel_finds_it()
    {
        await using var db = await Contexts.CreateDbContextAsync();
        var (outbox, relay) = (Outboxes.For(db), _app.Services.GetRequiredService<OutboxRelay<ShopDb>>());
        var lane = new JobLane("a,{b") { Concurrency = 1, Gap = TimeSpan.FromSeconds(2) };
        var tags = new Dictionary<string, string> { ["region"] = "eu" };

        var id = outbox.Schedule(new PaymentTimeout(1), new NewJobOptions { Id = "1", Lane = lane, Tags = tags });
        var noteId = outbox.Schedule("note", new NewJobOptions { Lane = lane });
        await db.SaveChangesAsync();
        await relay.FlushAsync();
        var job = (await _app.Jobs.GetAsync<PaymentTimeout>(id))!.Details;
        outbox.Cancel<PaymentTimeout>(id);
        await db.SaveChangesAsync();
        await relay.FlushAsync();

        Assert.Equal(("customers", lane, "eu"), (job.Collection, job.Lane, job.Tags!["region"]));
        Assert.Equal(JobState.Cancelled, (await _app.Jobs.GetAsync<PaymentTimeout>(id))!.Details.State);
        Assert.Equal(lane, (await _app.Jobs.GetAsync<string>(noteId))!.Details.Lane);
    }

    [Theory]
    [InlineData(0, 0, "Lane.Concurrency")]
    [InlineData(65, 0, "Lane.Concurrency")]
    [InlineData(1, 31, "Lane.Gap")]
    [InlineData(2, 1, "Lane.Gap")]
    public async Task A_lane_with_bad_limits_is_refused_before_the_commit(int concurrency, int gapDays, string name)
    {
        await using var db = await Contexts.CreateDbContextAsync();
        var lane = new JobLane("k") { Concurrency = concurrency, Gap = TimeSpan.FromDays(gapDays) };

        var error = Assert.Throws<ArgumentException>(
            () => Outboxes.For(db).Schedule("note", new NewJobOptions { Lane = lane }));

        Assert.StartsWith(name, error.Message, StringComparison.Ordinal);
        Assert.Equal(0, await db.SaveChangesAsync());
    }

    [Fact]
    public async Task Two_outboxes_of_one_context_save_only_the_last_change_of_a_job()
    {
        await using var db = await Contexts.CreateDbContextAsync();

        Outboxes.For(db).Schedule(new PaymentTimeout(1), TimeSpan.Zero, "a");
        Outboxes.For(db).Cancel<PaymentTimeout>("a");
        await db.SaveChangesAsync();

        Assert.Null(Assert.Single(await db.Set<OutboxEntry>().ToListAsync()).Meta);
    }

    [Fact]
    public async Task Only_a_scope_that_ends_with_unsaved_changes_logs_a_warning()
    {
        foreach (var id in (string[])["saved", "forgotten", "saved"])
        {
            using var scope = _app.Services.CreateScope();
            scope.ServiceProvider.GetRequiredService<JobOutbox<ShopDb>>().Cancel<PaymentTimeout>(id);
            if (id == "saved")
            {
                await scope.ServiceProvider.GetRequiredService<ShopDb>().SaveChangesAsync();
            }
        }

        Assert.Matches("^Warning: .*timeouts/forgotten.*JobOutboxFactory", Assert.Single(_log));
    }

    private sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        // SQLite ignores this length, so the outbox must not enforce it.
        protected override void ConfigureConventions(ModelConfigurationBuilder conventions) =>
            conventions.Properties<string>().HaveMaxLength(4);

        protected override void OnModelCreating(ModelBuilder model) => model.AddTimeMachineOutbox();
    }

    private sealed class Messages : List<string>, ILogger<JobOutbox<ShopDb>>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel level) => true;

        public void Log<TState>(
            LogLevel level, EventId id, TState state, Exception? error, Func<TState, Exception?, string> format) =>
            Add($"{level}: {format(state, error)}");
    }
}
