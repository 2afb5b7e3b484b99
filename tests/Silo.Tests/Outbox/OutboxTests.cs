using System.ComponentModel.DataAnnotations.Schema;
using System.Net;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Silo.Tests.Clients;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

[Collection(nameof(SharedPostgres))]
[Extended]
public class OutboxTests(PostgresServer server) : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private readonly Interceptor _network = new();
    private ShopHost _app = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private OutboxRelay<ShopDb> Relay => _app.Services.GetRequiredService<OutboxRelay<ShopDb>>();

    private IEnumerable<string> Sent => _app.Cluster.Deliveries.Select(delivery => delivery.Meta);

    public async ValueTask InitializeAsync()
    {
        var database = await CreateDatabaseAsync();
        _app = await ShopHost.StartAsync(builder => builder
            .AddJob<PaymentTimeout>("payment-timeouts", route: "shop")
            .AddJob<Reminder>("reminders", route: "shop", tags: job => new() { ["customer"] = job.Customer })
            .AddOutbox<ShopDb>(pollEvery: Timeout.InfiniteTimeSpan)
            .Services.AddDbContext<ShopDb>(db => db.UseAny(database))
            .AddSingleton(services => new TimeMachineClient(new()
            {
                Urls = { services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.Urls[0] },
                Handler = _network,
                RetryFor = TimeSpan.Zero,
                TryTimeout = Hour,
            })));
        _app.Cluster.RespondWith(HttpStatusCode.OK);
        await UseAsync((db, _) => db.Database.EnsureCreatedAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _network.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_job_exists_only_if_its_transaction_is_committed()
    {
        await UseAsync(async (db, outbox) =>
        {
            db.Orders.Add(new Order { Id = 42 });
            outbox.Schedule(new PaymentTimeout(42), after: TimeSpan.FromMinutes(15), id: "order-42");
            await db.SaveChangesAsync();
        });
        await UseAsync(async (db, outbox) =>
        {
            await using var rolledBack = await db.Database.BeginTransactionAsync();
            outbox.Cancel<PaymentTimeout>("order-42");
            outbox.Schedule(new PaymentTimeout(43), Hour);
            await db.SaveChangesAsync();
        });

        await FlushAndAdvanceAsync();

        Assert.Equal(["""{"order":42}"""], Sent);
        Assert.Empty(await EntriesAsync());
    }

    [Fact]
    public async Task The_outbox_and_the_scheduler_give_a_job_the_tags_of_its_type()
    {
        var scheduler = _app.Services.GetRequiredService<IJobScheduler>();
        var faces = string.Concat(Enumerable.Repeat("\U0001F600", 118));
        var reminder = new Reminder("a=b ,\n" + faces);

        await scheduler.ScheduleAsync(reminder, Hour, "direct", Token);
        await UseAsync(async (db, outbox) =>
        {
            outbox.Schedule(reminder, Hour, "relayed");
            await db.SaveChangesAsync();
        });
        await Relay.FlushAsync(Token);

        var expected = new Dictionary<string, string> { ["customer"] = "a=b %2C%0A" + faces };
        var jobs = _app.Services.GetRequiredService<TimeMachineClient>().Jobs("reminders");
        Assert.Equal(expected, (await jobs.GetAsync("direct", Token))!.Tags);
        Assert.Equal(expected, (await jobs.GetAsync("relayed", Token))!.Tags);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(",", 43)]
    [InlineData("a", 129)]
    public Task Tags_that_the_cluster_would_refuse_are_refused_before_the_commit(string part, int count) =>
        UseAsync((_, outbox) =>
        {
            var reminder = new Reminder(string.Concat(Enumerable.Repeat(part, count)));

            Assert.Throws<ArgumentException>(() => outbox.Schedule(reminder, Hour));
            return Task.CompletedTask;
        });

    [Theory]
    [InlineData("1 cancel", "")]
    [InlineData("1 2", "2")]
    [InlineData("1 cancel 1", "1")]
    [InlineData("cancel 1 cancel 2 cancel", "")]
    public async Task The_changes_of_a_job_take_effect_in_order(string changes, string sent)
    {
        await SaveAsync(changes);

        await FlushAndAdvanceAsync();

        Assert.Equal(sent, string.Concat(Sent.Select(meta => meta[^2])));
    }

    [Fact]
    public async Task A_schedule_whose_response_was_lost_is_not_sent_twice_even_after_its_delivery()
    {
        await SaveAsync("1");
        _network.After = () => throw new HttpRequestException(HttpRequestError.ResponseEnded, "lost");
        await FlushAndAdvanceAsync();
        Assert.Contains("lost", Assert.Single(await EntriesAsync()).LastError, StringComparison.Ordinal);

        await FlushAndAdvanceAsync();

        Assert.Single(Sent);
        Assert.Empty(await EntriesAsync());
    }

    /// <summary>One relay pauses before one of its requests. Meanwhile its lease ends, and another does all the work.
    /// </summary>
    [Theory]
    [InlineData("1 cancel", 1, "")]
    [InlineData("1 2", 1, "2")]
    [InlineData("1 cancel 2", 2, "2")]
    [InlineData("1 cancel 2", 3, "2")]
    [InlineData("1 2 3", 3, "3")]
    [InlineData("1 2 cancel", 3, "")]
    public async Task A_relay_that_was_paused_cannot_undo_later_changes(string changes, int request, string sent)
    {
        await SaveAsync(changes);
        _network.Before[request] = async () =>
        {
            await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
            await Relay.FlushAsync(Token);
            Assert.Empty(await EntriesAsync());
        };

        await FlushAndAdvanceAsync();

        Assert.Empty(_network.Before);
        Assert.Equal(sent, string.Concat(Sent.Select(meta => meta[^2])));
    }

    [Fact]
    public async Task A_relay_that_was_paused_cannot_undo_the_cancel_of_a_running_job()
    {
        var client = _app.Cluster.Client;
        var route = RouteSpec.ForWorkers with { Lease = TimeSpan.FromMinutes(10) };
        await client.Routes().DeleteAsync("shop", cancellationToken: Token);
        await client.Routes().PutAsync("shop", route, cancellationToken: Token);
        var running = new JobSpec { Id = "a", Route = "shop", Meta = "1", Delay = TimeSpan.Zero };
        await client.Jobs("payment-timeouts").CreateAsync(running, null, Token);
        await _app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        await client.SendAsync(new(HttpMethod.Post, "/route/default/shop/pull", "{}"), Token);
        Assert.Equal(JobState.Running, (await client.Jobs("payment-timeouts").GetAsync("a", Token))!.State);
        await SaveAsync("2 cancel");
        _network.Before[2] = async () =>
        {
            await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
            await Relay.FlushAsync(Token);
            Assert.Empty(await EntriesAsync());
        };

        await Relay.FlushAsync(Token);

        Assert.Empty(_network.Before);
        var job = await client.Jobs("payment-timeouts").GetAsync("a", Token);
        Assert.Null(job!.Successor);
    }

    [Fact]
    public async Task A_refused_job_stays_until_its_route_exists_and_blocks_no_other_entry()
    {
        await _app.Cluster.Client.Routes().DeleteAsync("shop", cancellationToken: Token);
        await SaveAsync("1 cancel");
        await SaveAsync("2", id: "other");
        await FlushAndAdvanceAsync();
        Assert.Contains("E010", Assert.Single(await EntriesAsync()).LastError, StringComparison.Ordinal);

        await _app.Cluster.Client.Routes().PutAsync(
            "shop", new RouteSpec { WebhookUrl = "https://shop.example" }, cancellationToken: Token);
        await FlushAndAdvanceAsync();

        Assert.Equal(["""{"order":2}"""], Sent);
    }

    [Theory]
    [InlineData("\0")]
    [InlineData("\0a")]
    public async Task An_error_is_stored_whatever_its_length_and_characters(string start)
    {
        await SaveAsync("1");
        var error = start + string.Concat(Enumerable.Repeat("\U0001F600", 1_000));
        _network.After = () => throw new HttpRequestException(HttpRequestError.ResponseEnded, error);

        await Relay.FlushAsync(Token);

        Assert.Contains("\U0001F600", Assert.Single(await EntriesAsync()).LastError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flush_ends_although_entries_keep_arriving()
    {
        await SaveAsync("1");
        _network.Before[1] = () => SaveAsync("2", id: "newer");

        Assert.Equal(1, await Relay.FlushAsync(Token));
        Assert.Equal(1, await Relay.FlushAsync(Token));
    }

    [Fact]
    public async Task A_job_that_is_cancelled_during_an_attempt_and_scheduled_again_is_sent()
    {
        var at = _app.Cluster.Time.GetUtcNow() + Hour;
        await ScheduleAsync();
        _app.Cluster.DeliverTo(async (_, _) =>
        {
            _app.Cluster.RespondWith(HttpStatusCode.OK);
            await SaveAsync("cancel");
            await ScheduleAsync();
            await Relay.FlushAsync(CancellationToken.None);
            return new HttpResponseMessage(HttpStatusCode.InternalServerError);
        });

        await FlushAndAdvanceAsync();
        await FlushAndAdvanceAsync();
        await FlushAndAdvanceAsync();

        Assert.Equal([500, 200], _app.Cluster.Deliveries.Select(delivery => delivery.Status));

        Task ScheduleAsync() => UseAsync((db, outbox) =>
        {
            outbox.Schedule(new PaymentTimeout(1), at, "a");
            return db.SaveChangesAsync();
        });
    }

    [Fact]
    public Task A_job_that_the_cluster_would_refuse_fails_before_the_commit() => UseAsync((_, outbox) =>
    {
        Assert.ThrowsAny<ArgumentException>(() => outbox.Schedule(new PaymentTimeout(1), Hour, ".."));
        Assert.ThrowsAny<ArgumentException>(() => outbox.Schedule(new PaymentTimeout(1), Hour, new string('x', 257)));
        Assert.ThrowsAny<ArgumentException>(() => outbox.Schedule(new PaymentTimeout(1), DateTimeOffset.MaxValue));
        Assert.ThrowsAny<ArgumentException>(() => outbox.Cancel<PaymentTimeout>("a\nb"));
        return Task.CompletedTask;
    });

    [Fact]
    public async Task The_background_service_flushes_by_itself()
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _network.After = arrived.SetResult;
        await SaveAsync("1");
        var services = new ServiceCollection();
        services.AddTimeMachine(_ => { }).AddOutbox<ShopDb>(pollEvery: TimeSpan.FromMilliseconds(1));
        await using var provider = services.AddSingleton(Relay).BuildServiceProvider();
        var service = provider.GetRequiredService<Microsoft.Extensions.Hosting.IHostedService>();

        await service.StartAsync(Token);
        await arrived.Task.WaitAsync(TimeSpan.FromMinutes(5), Token);
        await service.StopAsync(Token);

        Assert.NotNull(await _app.Jobs.GetAsync<PaymentTimeout>("a", Token));
    }

    protected virtual Task<string> CreateDatabaseAsync() => SqlProviders.CreateDatabaseAsync(server);

    /// <summary>Saves each change in a transaction: "cancel", or the number of an order.</summary>
    private async Task SaveAsync(string changes, string id = "a")
    {
        foreach (var change in changes.Split(' '))
        {
            await UseAsync((db, outbox) =>
            {
                if (change == "cancel")
                {
                    outbox.Cancel<PaymentTimeout>(id);
                }
                else
                {
                    outbox.Schedule(new PaymentTimeout(change[0] - '0'), Hour, id);
                }

                return db.SaveChangesAsync();
            });
        }
    }

    private async Task FlushAndAdvanceAsync()
    {
        await Relay.FlushAsync(Token);
        await _app.Cluster.AdvanceAsync(Hour);
    }

    private async Task<List<OutboxEntry>> EntriesAsync()
    {
        List<OutboxEntry> entries = [];
        await UseAsync(async (db, _) => entries = await db.Set<OutboxEntry>().ToListAsync());
        return entries;
    }

    private async Task UseAsync(Func<ShopDb, JobOutbox<ShopDb>, Task> use)
    {
        using var scope = _app.Services.CreateScope();
        var services = scope.ServiceProvider;
        await use(services.GetRequiredService<ShopDb>(), services.GetRequiredService<JobOutbox<ShopDb>>());
    }

    private sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        public DbSet<Order> Orders => Set<Order>();

        protected override void ConfigureConventions(ModelConfigurationBuilder conventions)
        {
            if (Database.IsSqlite())
            {
                conventions.Properties<string>().UseCollation("NOCASE");
            }
        }

        protected override void OnModelCreating(ModelBuilder model) =>
            model.AddTimeMachineOutbox(ignoreTextConventions: true);
    }

    private sealed record Reminder(string Customer);

    private sealed class Order
    {
        [DatabaseGenerated(DatabaseGeneratedOption.None)]
        public int Id { get; init; }
    }

    /// <summary>Runs code once: before the request with some number, or after the next response.</summary>
    private sealed class Interceptor() : DelegatingHandler(new SocketsHttpHandler())
    {
        private int _count;

        public Dictionary<int, Func<Task>> Before { get; } = [];

        public Action? After { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token)
        {
            // The host declares itself, which is no request of the outbox.
            if (request.RequestUri!.Segments.Contains("application/"))
            {
                return await base.SendAsync(request, token);
            }

            if (Before.Count > 0 && Before.Remove(++_count, out var before))
            {
                await before();
            }

            var response = await base.SendAsync(request, token);
            (var after, After) = (After, null);
            after?.Invoke();
            return response;
        }
    }
}
