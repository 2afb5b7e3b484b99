using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using TimeMachine.Clients.Tests.Options;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Enums and text in the jobs of an outbox.</summary>
public sealed class OutboxFormTests : IAsyncLifetime
{
    private readonly SqliteConnection _connection = new("Data Source=:memory:");
    private readonly Inbox _inbox = new();
    private TestApplication _app = null!;

    public async ValueTask InitializeAsync()
    {
        await _connection.OpenAsync();
        _app = await TestApplication.StartAsync(builder => builder
            .AddJobType<Errand>((Errand job) => _inbox.Enqueue(job), new() { Name = "errand" })
            .AddOutbox<NoteDb>().Services.AddDbContext<NoteDb>(db => db.UseSqlite(_connection)));
        await using var scope = _app.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<NoteDb>().Database.EnsureCreatedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        await _connection.DisposeAsync();
    }

    [Fact]
    public async Task An_entry_does_not_run_a_job_again_that_was_stored_with_numbers()
    {
        var now = _app.Cluster.Time.GetUtcNow();
        await _app.Cluster.Client.Jobs("errand").CreateAsync(
            new JobSpec { Id = "a", Route = "errand", Meta = """{"day":5,"note":"\u00E9"}""", TriggerTime = now });
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);

        await SendAsync(new Errand(DayOfWeek.Friday, "é"), now);

        Assert.Equal([new Errand(DayOfWeek.Friday, "é")], _inbox);
    }

    [Fact]
    public async Task Text_in_any_script_has_the_full_limit()
    {
        var job = new Errand(DayOfWeek.Friday, string.Concat(Enumerable.Repeat("漢😀", 37_400)));

        await SendAsync(job, _app.Cluster.Time.GetUtcNow());

        Assert.Equal([job], _inbox);
    }

    private async Task SendAsync(Errand job, DateTimeOffset at)
    {
        await using var scope = _app.Services.CreateAsyncScope();
        scope.ServiceProvider.GetRequiredService<JobOutbox<NoteDb>>().Schedule(job, at, "a");
        await scope.ServiceProvider.GetRequiredService<NoteDb>().SaveChangesAsync();
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);
    }

    private sealed record Errand(DayOfWeek Day, string Note);
}
