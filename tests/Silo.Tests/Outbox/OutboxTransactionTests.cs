using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Silo.Tests.Clients;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>The relay beside transactions of the application that are still open, or that fail.</summary>
[Collection(nameof(SharedPostgres))]
[Extended]
public sealed class OutboxTransactionTests(PostgresServer server) : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private string _database = "";
    private ShopHost _app = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private OutboxRelay<ModelDb> Relay => _app.Services.GetRequiredService<OutboxRelay<ModelDb>>();

    public async ValueTask InitializeAsync()
    {
        _database = await SqlProviders.CreateDatabaseAsync(server);
        _app = await ShopHost.StartAsync(builder => builder.AddJob<PaymentTimeout>("timeouts", "shop")
            .AddOutbox<ModelDb>().Services.AddScoped(_ => new ModelDb(_database, "no-retries")));
        await using var db = new ModelDb(_database, "");
        await db.Database.EnsureCreatedAsync(Token);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Theory]
    [InlineData("flush")]
    [InlineData("test server")]
    [InlineData("background service")]
    public async Task A_relay_inside_a_scope_that_is_rolled_back_sends_only_committed_entries(string relay)
    {
        await SaveAsync(outbox => outbox.Schedule(new PaymentTimeout(1), Hour, "committed"));
        using (new TransactionScope(TransactionScopeOption.Required, Hour, TransactionScopeAsyncFlowOption.Enabled))
        {
            await SaveAsync(outbox =>
            {
                outbox.Cancel<PaymentTimeout>("committed");
                outbox.Schedule(new PaymentTimeout(2), Hour, "rolled-back");
            });
            await (relay switch
            {
                "flush" => Relay.FlushAsync(Token),
                "test server" => _app.AdvanceAsync(TimeSpan.Zero),
                _ => RunServiceAsync(),
            });
        }

        var job = Assert.Single(await _app.Jobs.ListAsync<PaymentTimeout>(null, Token).ToListAsync(Token)).Details;
        Assert.Equal(("committed", JobState.Scheduled), (job.Id, job.State));
        Assert.Equal(0, await Relay.FlushAsync(Token));
    }

    /// <summary>This is option 3 of "Connection Resiliency" in the manual of EF Core.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_save_that_does_not_accept_its_changes_is_repeated_after_a_failed_commit(bool schedulesInside)
    {
        var failure = new FailedCommit(() => SaveAsync(outbox => outbox.Schedule(new PaymentTimeout(1), Hour)));
        var options = new DbContextOptionsBuilder().UseAny(_database, retries: true).AddInterceptors(failure).Options;
        await using var db = new RetryingDb(options);
        var outbox = _app.Services.GetRequiredService<JobOutboxFactory>().For(db);
        void Schedule() => outbox.Schedule(new PaymentTimeout(2), new NewJobOptions { Lane = "ada", After = Hour });
        if (!schedulesInside)
        {
            Schedule();
        }

        await db.Database.CreateExecutionStrategy().ExecuteInTransactionAsync(
            token =>
            {
                if (schedulesInside)
                {
                    Schedule();
                }

                return db.SaveChangesAsync(acceptAllChangesOnSuccess: false, token);
            },
            verifySucceeded: _ => Task.FromResult(false),
            Token);
        db.ChangeTracker.AcceptAllChanges();

        var stored = await db.Set<OutboxEntry>().OrderBy(entry => entry.Id).ToListAsync(Token);
        Assert.Equal("12", string.Concat(stored.Select(entry => entry.Meta![^2])));
        Assert.Equal(2, await Relay.FlushAsync(Token));
    }

    /// <summary>Runs the service until it has deleted the committed entry, which ends its first flush.</summary>
    private async Task RunServiceAsync()
    {
        var services = new ServiceCollection();
        services.AddTimeMachine(_ => { }).AddOutbox<ModelDb>(pollEvery: TimeSpan.FromMilliseconds(1));
        await using var provider = services.AddSingleton(Relay).BuildServiceProvider();
        var service = provider.GetRequiredService<IHostedService>();
        await service.StartAsync(Token);

        using var outside = new TransactionScope(
            TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        await using var db = new ModelDb(_database, "");
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (await db.Set<OutboxEntry>().AnyAsync(Token)
            && await _app.Jobs.GetAsync<PaymentTimeout>("rolled-back", Token) is null)
        {
            await timer.WaitForNextTickAsync(limit.Token);
        }

        await service.StopAsync(Token);
    }

    private async Task SaveAsync(Action<JobOutbox<ModelDb>> change)
    {
        await using var db = new ModelDb(_database, "no-retries");
        change(_app.Services.GetRequiredService<JobOutboxFactory>().For(db));
        await db.SaveChangesAsync(Token);
    }

    private sealed class RetryingDb(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder model) => model.AddTimeMachineOutbox();
    }

    /// <summary>Fails the first commit with a transient error, after another request has saved its entry.</summary>
    private sealed class FailedCommit(Func<Task> otherRequest) : DbTransactionInterceptor
    {
        private bool _hasFailed;

        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction,
            TransactionEventData eventData,
            InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            if (_hasFailed)
            {
                return result;
            }

            _hasFailed = true;
            await otherRequest();
            throw new TimeoutException("The commit has failed.");
        }
    }
}
