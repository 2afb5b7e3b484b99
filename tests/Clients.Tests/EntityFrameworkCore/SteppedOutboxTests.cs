using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using TimeMachine.Clients.Tests.Options;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

/// <summary>An application with a plain <c>AddOutbox</c> on the test server.</summary>
public sealed class SteppedOutboxTests : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private readonly SqliteConnection _connection = new("Data Source=:memory:");
    private readonly Inbox _inbox = new();
    private readonly LogLines _log = new();
    private TestApplication _app = null!;

    public async ValueTask InitializeAsync()
    {
        await _connection.OpenAsync();
        _app = await TestApplication.StartAsync(builder =>
        {
            builder.AddJob<Invoice>("invoices", "work").AddLane<Invoice>(job => job.Customer)
                .AddHandler<Invoice, InboxHandler<Invoice>>().AddWorker("work");
            builder.AddJob<PaymentTimeout>("timeouts", "hook").AddHandler<PaymentTimeout, Invoicing>();
            builder.AddJob<Daily>("dailies", "work").AddHandler<Daily, Unfinished>();
            builder.AddOutbox<NoteDb>().Services.AddDbContext<NoteDb>(db => db.UseSqlite(_connection));
            builder.Services.AddSingleton(_inbox);
            _log.AddTo(builder);
        });
        await using var scope = _app.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<NoteDb>().Database.EnsureCreatedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        await _connection.DisposeAsync();
        _log.Dispose();
    }

    [Fact]
    public async Task An_advance_sends_what_the_test_and_the_handlers_have_saved()
    {
        await SaveAsync(outbox => outbox.Schedule(new PaymentTimeout(1), 15 * Minute, "unpaid"));
        await SaveAsync(outbox => outbox.Schedule(new PaymentTimeout(2), 15 * Minute, "paid"));
        await SaveAsync(outbox => outbox.Cancel<PaymentTimeout>("paid"));

        await _app.Cluster.AdvanceAsync(16 * Minute);

        Assert.Equal([new Invoice("ada", 1)], _inbox);
        Assert.Equal([15, 15], _app.Cluster.Deliveries.Select(delivery => delivery.SentAt.Minute));
        Assert.Empty(_log);
    }

    [Fact]
    public async Task An_advance_stops_for_the_next_try_of_a_refused_entry()
    {
        await _app.Cluster.Client.Routes().DeleteAsync("work");
        await SaveAsync(outbox => outbox.Schedule(new Invoice("ada", 1), TimeSpan.Zero));
        await _app.Cluster.AdvanceAsync(TimeSpan.Zero);
        await _app.Cluster.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);

        await _app.Cluster.AdvanceAsync(Minute);

        Assert.Equal(1, Assert.Single(_app.Cluster.Deliveries).SentAt.Second);
    }

    [Fact]
    public async Task The_jobs_of_one_transaction_keep_the_order_of_their_lane()
    {
        var invoices = Enumerable.Range(1, 40).Select(number => new Invoice("ada", number)).ToList();
        await SaveAsync(outbox => invoices.ForEach(invoice => outbox.Schedule(invoice, TimeSpan.Zero)));

        await _app.Cluster.AdvanceAsync(Minute);

        Assert.Equal(invoices, _inbox);
    }

    [Fact]
    public async Task A_cancel_needs_the_key_of_the_lane_and_is_logged_if_it_finds_nothing()
    {
        await SaveAsync(outbox => outbox.Schedule(new Invoice("ada", 71), Minute, "invoice-71"));
        await SaveAsync(outbox => outbox.Schedule(new Invoice("ada", 72), Minute, "invoice-72"));

        await SaveAsync(outbox =>
        {
            outbox.Cancel<Invoice>(lane: "ada", id: "invoice-71");
        });
        await SaveAsync(outbox => Assert.Throws<ArgumentException>(() => outbox.Cancel<Invoice>("invoice-72")));
        await SaveAsync(outbox => outbox.CancelWithoutLane<Invoice>("invoice-72"));
        await _app.Cluster.AdvanceAsync(2 * Minute);

        Assert.Equal([new Invoice("ada", 72)], _inbox);
        Assert.Matches("invoices/invoice-72 has found no job.*lane's key", Assert.Single(_log));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_change_reaches_a_job_that_has_a_successor(bool replaces)
    {
        await SaveAsync(outbox => outbox.Schedule(new Daily(1), TimeSpan.Zero, "a"));
        await _app.Cluster.AdvanceAsync(Minute);
        Assert.NotNull((await _app.Jobs.GetAsync<Daily>("a"))!.Details.Successor);

        await SaveAsync(outbox =>
        {
            if (replaces)
            {
                outbox.Schedule(new Daily(3), Minute, "a");
            }
            else
            {
                outbox.Cancel<Daily>("a");
            }
        });
        await _app.Cluster.AdvanceAsync(30 * Minute);

        Assert.Equal(replaces ? [new Daily(1), new Daily(3)] : [new Daily(1)], _inbox.Cast<Daily>());
    }

    private async Task SaveAsync(Action<JobOutbox<NoteDb>> change)
    {
        await using var scope = _app.Services.CreateAsyncScope();
        change(scope.ServiceProvider.GetRequiredService<JobOutbox<NoteDb>>());
        await scope.ServiceProvider.GetRequiredService<NoteDb>().SaveChangesAsync();
    }

    private sealed record Invoice(string Customer, int Number);

    private sealed record Daily(int Day);

    /// <summary>On the first day, it schedules the second one, and postpones its own work.</summary>
    private sealed class Unfinished(IJobScheduler jobs, Inbox inbox) : JobHandler<Daily>
    {
        public override async Task<JobOutcome> HandleAsync(Daily job, AttemptContext context, CancellationToken token)
        {
            inbox.Enqueue(job);
            if (job.Day > 1)
            {
                return JobOutcome.Done;
            }

            await jobs.DebounceAsync(new Daily(2), new() { Id = context.JobId, After = 20 * Minute }, null, token);
            return JobOutcome.Postpone(10 * Minute);
        }
    }

    private sealed class Invoicing(NoteDb db, JobOutbox<NoteDb> outbox) : JobHandler<PaymentTimeout>
    {
        public override async Task<JobOutcome> HandleAsync(
            PaymentTimeout job, AttemptContext context, CancellationToken token)
        {
            outbox.Schedule(new Invoice("ada", job.Order), TimeSpan.Zero);
            await db.SaveChangesAsync(token);
            return JobOutcome.Done;
        }
    }
}
