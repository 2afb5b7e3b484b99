using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Silo.Tests.Clients;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>Counts the requests and the writes of the relay, whose client gathers as it does by default.</summary>
[Collection(nameof(SharedPostgres))]
[Extended]
public class OutboxPageTests(PostgresServer server) : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private readonly Network _network = new();
    private readonly Writes _writes = new();
    private string _database = "";
    private ShopHost _app = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private OutboxRelay<PageDb> Relay => _app.Services.GetRequiredService<OutboxRelay<PageDb>>();

    public async ValueTask InitializeAsync()
    {
        _database = await CreateDatabaseAsync();
        _app = await ShopHost.StartAsync(builder => builder
            .AddJob<Invoice>("invoices", "shop").AddLane<Invoice>(job => job.Customer)
            .AddJob<PaymentTimeout>("timeouts", "shop").AddOutbox<PageDb>(pollEvery: Timeout.InfiniteTimeSpan)
            .Services.AddScoped(_ => NewContext())
            .AddSingleton(services => new TimeMachineClient(new()
            {
                Urls = { services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.Urls[0] },
                Handler = _network,
                Gather = true,
                RetryFor = TimeSpan.Zero,
                TryTimeout = Hour,
            })));
        _app.Cluster.RespondWith(System.Net.HttpStatusCode.OK);
        await using var db = NewContext();
        await db.Database.EnsureCreatedAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _network.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_page_takes_one_lease_one_request_and_one_delete_and_each_job_keeps_its_trace()
    {
        var traces = new List<string>();
        await SaveAsync(200, (outbox, order) =>
        {
            using var request = new Activity("order").Start();
            traces.Add(request.Id!);
            outbox.Schedule(new PaymentTimeout(order), Hour, $"{order}");
        });

        Assert.Equal(200, await Relay.FlushAsync(Token));

        Assert.Equal(["UPDATE", "DELETE"], _writes.Verbs);
        var body = Assert.Single(_network.Bodies);
        Assert.All(traces, trace => Assert.Contains(trace, body, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_hundred_lanes_share_their_pages_and_keep_their_order()
    {
        await SaveAsync(200, (outbox, i) => outbox.Schedule(new Invoice($"{i % 100}", i), Hour, $"{i / 100}"));

        Assert.Equal(200, await Relay.FlushAsync(Token));

        Assert.Equal(["UPDATE", "DELETE", "UPDATE", "DELETE"], _writes.Verbs);
        Assert.Equal([100, 0], _network.Bodies.Select(body => body.AsSpan().Count("}0\"")));
    }

    [Fact]
    public async Task A_refusal_a_conflict_and_a_cancel_in_a_page_affect_only_their_own_entries()
    {
        await SaveAsync(2, (outbox, order) => outbox.Schedule(new PaymentTimeout(order), Hour, $"{order}"));
        await Relay.FlushAsync(Token);
        await SaveAsync(4, (outbox, i) => outbox.Schedule(new Invoice($"{i % 2}", i), Hour, $"{i}"));
        await SaveAsync(1, (outbox, _) => outbox.Schedule(new PaymentTimeout(7), Hour, "0"));
        await SaveAsync(1, (outbox, _) => outbox.Cancel<PaymentTimeout>("1"));
        await using var db = NewContext();
        await db.Set<OutboxEntry>().Where(entry => entry.JobId == "{0}0")
            .ExecuteUpdateAsync(set => set.SetProperty(entry => entry.Route, "missing"), Token);

        Assert.Equal(4, await Relay.FlushAsync(Token));
        await _app.AdvanceAsync(2 * Hour);

        Assert.Equal([("{0}0", 1), ("{0}2", 0)], (await EntriesAsync()).Select(entry => (entry.JobId, entry.TryCount)));
        var sent = _app.Cluster.Deliveries.Select(delivery => delivery.JobId).Order(StringComparer.Ordinal);
        Assert.Equal(["0", "{1}1", "{1}3"], sent);
        Assert.Contains(_app.Cluster.Deliveries, delivery => delivery.Meta == """{"order":7}""");
    }

    [Fact]
    public async Task Of_two_relays_with_overlapping_pages_each_sends_only_what_it_has_leased()
    {
        await SaveAsync(20, (outbox, order) => outbox.Schedule(new PaymentTimeout(order), Hour, $"{order}"));
        _writes.BeforeNext = async () =>
        {
            await using var other = NewContext();
            await other.Set<OutboxEntry>().Where(entry => entry.Id <= 5).ExecuteUpdateAsync(
                set => set.SetProperty(entry => entry.TryCount, 1)
                    .SetProperty(entry => entry.NextTryAtMs, long.MaxValue),
                Token);
        };

        Assert.Equal(15, await Relay.FlushAsync(Token));

        Assert.Equal([1, 2, 3, 4, 5], (await EntriesAsync()).Select(entry => entry.Id));
        Assert.Equal(15, (await _app.Cluster.Client.CountAsync(cancellationToken: Token)).Total);
    }

    [Fact]
    public async Task Large_entries_go_in_small_pages()
    {
        var text = new string('x', 5_000);
        await SaveAsync(20, (outbox, i) => outbox.Schedule(new Invoice($"{i}", i, text), Hour));

        Assert.Equal(20, await Relay.FlushAsync(Token));

        Assert.Equal(["UPDATE", "DELETE", "UPDATE", "DELETE"], _writes.Verbs);
    }

    [Fact]
    public async Task An_entry_that_throws_does_not_keep_the_rest_of_its_page()
    {
        await SaveAsync(3, (outbox, order) => outbox.Schedule(new PaymentTimeout(order), Hour, $"{order}"));
        await using var db = NewContext();
        await db.Set<OutboxEntry>().Where(entry => entry.JobId == "1")
            .ExecuteUpdateAsync(set => set.SetProperty(entry => entry.Meta, "no JSON"), Token);

        await Assert.ThrowsAnyAsync<System.Text.Json.JsonException>(() => Relay.FlushAsync(Token));

        Assert.Equal("1", Assert.Single(await EntriesAsync()).JobId);
    }

    [Fact]
    public async Task A_relay_that_stops_leaves_its_page_to_the_next_one_at_once()
    {
        await SaveAsync(3, (outbox, order) => outbox.Schedule(new PaymentTimeout(order), Hour, $"{order}"));
        using var stop = new CancellationTokenSource();
        _network.BeforeNext = stop.CancelAsync;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Relay.FlushAsync(stop.Token));

        Assert.Equal(3, await Relay.FlushAsync(Token));
    }

    [Theory]
    [InlineData("save")]
    [InlineData("transaction")]
    [InlineData("scope")]
    public async Task A_commit_wakes_the_relay(string commit)
    {
        // SQLite has no ambient transactions.
        _database = commit == "scope" ? await SqlProviders.CreateDatabaseAsync(server) : _database;
        var services = new ServiceCollection();
        services.AddTimeMachine(options => options.Urls.Add(_app.Cluster.Url))
            .AddJob<PaymentTimeout>("timeouts", "shop").AddOutbox<PageDb>(pollEvery: 24 * Hour);
        await using var provider = services.AddScoped(_ => NewContext()).AddSingleton(_app.Cluster.Time as TimeProvider)
            .BuildServiceProvider();
        var relay = provider.GetServices<IHostedService>().Single(one => one.GetType().Name == "OutboxService`1");
        await relay.StartAsync(Token);

        await using (var db = NewContext())
        {
            await db.Database.EnsureCreatedAsync(Token);
            using var scope = commit == "scope" ? new TransactionScope(TransactionScopeAsyncFlowOption.Enabled) : null;
            await using var own = commit == "transaction" ? await db.Database.BeginTransactionAsync(Token) : null;
            provider.GetRequiredService<JobOutboxFactory>().For(db).Schedule(new PaymentTimeout(1), Hour, "a");
            await db.SaveChangesAsync(Token);
            await (own?.CommitAsync(Token) ?? Task.CompletedTask);
            scope?.Complete();
        }

        await _writes.Deleted.Task.WaitAsync(TimeSpan.FromMinutes(5), Token);
        await relay.StopAsync(Token);

        Assert.NotNull(await _app.Jobs.GetAsync<PaymentTimeout>("a", Token));
    }

    protected virtual Task<string> CreateDatabaseAsync() => SqlProviders.CreateDatabaseAsync(server);

    private PageDb NewContext() =>
        new(new DbContextOptionsBuilder().UseAny(_database).AddInterceptors(_writes).Options);

    private async Task SaveAsync(int count, Action<JobOutbox<PageDb>, int> change)
    {
        await using var db = NewContext();
        var outbox = _app.Services.GetRequiredService<JobOutboxFactory>().For(db);
        for (var i = 0; i < count; i++)
        {
            change(outbox, i);
        }

        await db.SaveChangesAsync(Token);
        _writes.Verbs.Clear();
    }

    private async Task<List<OutboxEntry>> EntriesAsync()
    {
        await using var db = NewContext();
        return await db.Set<OutboxEntry>().OrderBy(entry => entry.Id).ToListAsync(Token);
    }

    private sealed record Invoice(string Customer, int Number, string Text = "");

    private sealed class PageDb(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder model) => model.AddTimeMachineOutbox();
    }

    private sealed class Writes : DbCommandInterceptor
    {
        public ConcurrentQueue<string> Verbs { get; } = [];

        public TaskCompletionSource Deleted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Func<Task>? BeforeNext { get; set; }

        public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command,
            CommandEventData eventData,
            InterceptionResult<int> result,
            CancellationToken cancellationToken = default)
        {
            (var before, BeforeNext) = (BeforeNext, null);
            await (before?.Invoke() ?? Task.CompletedTask);
            Verbs.Enqueue(command.CommandText.Split(' ')[0]);
            if (eventData.CommandSource == CommandSource.ExecuteDelete)
            {
                Deleted.TrySetResult();
            }

            return result;
        }
    }

    private sealed class Network() : DelegatingHandler(new SocketsHttpHandler())
    {
        public ConcurrentQueue<string> Bodies { get; } = [];

        public Func<Task>? BeforeNext { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token)
        {
            if (request.RequestUri!.Segments.Contains("job/"))
            {
                (var before, BeforeNext) = (BeforeNext, null);
                await (before?.Invoke() ?? Task.CompletedTask);
                Bodies.Enqueue(request.Content is { } content ? await content.ReadAsStringAsync(token) : "");
            }

            return await base.SendAsync(request, token);
        }
    }
}
