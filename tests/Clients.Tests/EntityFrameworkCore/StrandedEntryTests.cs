using System.Collections.ObjectModel;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using TimeMachine.Clients.Tests.Options;
using TimeMachine.EntityFrameworkCore;
using static TimeMachine.Clients.Tests.EntityFrameworkCore.TenantApplication;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>An entry that no relay reads is reported, and one that no handler can read is refused.</summary>
public sealed class StrandedEntryTests : IAsyncDisposable
{
    private const string NoRelay = "No relay of this process reads the table";
    private readonly TenantApplication _app = new();

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_entry_in_the_database_of_an_unnamed_tenant_is_reported(bool isStepped)
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>(TimeSpan.FromMilliseconds(20)), isStepped);
        await _app.CreateAsync("ada");

        await _app.ScheduleAsync("ada");
        await _app.ScheduleAsync(Default);
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);
        await UntilAsync(async () => await _app.SentAsync() is [Default] && !_app.Log.IsEmpty);
        await _app.ScheduleAsync("ada");
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Matches($"{NoRelay} time_machine_outbox of TenantDb.*ada'.*AddOutboxTenants", Assert.Single(_app.Log));
    }

    [Fact]
    public async Task A_process_that_stops_before_its_next_flush_still_reports_the_entry()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>(TimeSpan.FromDays(1)), isStepped: false);
        await _app.CreateAsync("ada");
        await _app.ScheduleAsync("ada");

        await _app.Services.GetRequiredService<IHost>().StopAsync();

        Assert.Contains(NoRelay, Assert.Single(_app.Log));
    }

    [Fact]
    public async Task An_entry_of_a_pooled_context_with_another_connection_is_reported()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>().Services
            .AddPooledDbContextFactory<TenantDb>(db => db.UseSqlite(_app.ConnectionOf(Default))));
        await _app.CreateAsync("ada");
        await using var db = _app.Services.GetRequiredService<IDbContextFactory<TenantDb>>().CreateDbContext();
        db.Database.SetConnectionString(_app.ConnectionOf("ada"));

        await _app.ScheduleAsync(db, "a");
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Contains(NoRelay, Assert.Single(_app.Log));
    }

    [Fact]
    public async Task Another_context_is_reported_only_if_it_has_another_table()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>());
        await using var same = new NoteDb(new DbContextOptionsBuilder<NoteDb>()
            .UseSqlite($"Default Timeout=50;{_app.ConnectionOf(Default)}").Options);
        await using var other = new OtherDb(_app.OptionsOf<OtherDb>(Default));
        await other.Database.ExecuteSqlRawAsync(other.Database.GenerateCreateScript());

        await _app.ScheduleAsync(same, "a");
        await _app.ScheduleAsync(other, "b");
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(["a"], await _app.SentAsync());
        Assert.Contains($"{NoRelay} other_outbox of OtherDb", Assert.Single(_app.Log));
    }

    [Fact]
    public async Task A_process_without_a_relay_saves_its_entries_and_warns_once()
    {
        await _app.StartAsync(_ => { });
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>(Default));
        var outbox = new JobOutbox<TenantDb>(db, _app.Services.GetRequiredService<JobTypes>(), _app.Cluster.Time);

        foreach (var id in (string[])["a", "b"])
        {
            outbox.Schedule(new PaymentTimeout(1), TimeSpan.Zero, id);
            await db.SaveChangesAsync();
        }

        Assert.Equal(2, await db.Set<OutboxEntry>().CountAsync());
        Assert.Contains(NoRelay, Assert.Single(_app.Log));
    }

    [Fact]
    public async Task An_entry_that_no_process_flushes_is_reported()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>(Timeout.InfiniteTimeSpan), isStepped: false);

        await _app.ScheduleAsync(Default);

        Assert.Contains("no relay has taken the job timeouts/default", await FirstWarningAsync());
    }

    [Fact]
    public async Task An_entry_that_a_query_filter_hides_is_reported()
    {
        var options = _app.OptionsOf<OtherDb>("filtered");
        await using var db = new OtherDb(options);
        await db.Database.EnsureCreatedAsync();
        await _app.StartAsync(
            builder => builder.AddOutbox<OtherDb>().Services.AddScoped(_ => new OtherDb(options)), isStepped: false);

        await _app.ScheduleAsync(db, "shown");
        await _app.ScheduleAsync(db, "hidden");

        Assert.Contains("no relay has taken the job timeouts/hidden", await FirstWarningAsync());
    }

    [Fact]
    public async Task A_job_is_saved_by_its_type_at_run_time_unless_it_cannot_be_read()
    {
        await _app.StartAsync(builder => builder.AddOutbox<TenantDb>().AddJobType((Newsletter _) => { }));
        await using var db = new TenantDb(_app.OptionsOf<TenantDb>(Default));
        var outbox = _app.Services.GetRequiredService<JobOutboxFactory>().For(db);

        outbox.Schedule<object>(new PaymentTimeout(42), TimeSpan.FromDays(1), "a");
        Assert.Throws<InvalidOperationException>(() => outbox.Schedule(new Newsletter(new(["ada"])), TimeSpan.Zero));
        Assert.Equal(1, await db.SaveChangesAsync());
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal("""{"order":42}""", (await _app.Cluster.Client.Jobs("timeouts").GetAsync("a"))!.Meta);
    }

    private async Task<string> FirstWarningAsync()
    {
        await UntilAsync(async () =>
        {
            await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
            return !_app.Log.IsEmpty;
        });
        return _app.Log.First();
    }

    private sealed record Newsletter(ReadOnlyCollection<string> To);

    private sealed class OtherDb(DbContextOptions<OtherDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder model) => model.AddTimeMachineOutbox("other_outbox")
            .Entity<OutboxEntry>().HasQueryFilter(entry => entry.JobId != "hidden");
    }
}
