using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Silo.Tests.Clients;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>A job that is due begins as soon as it arrives, so these tests check the order of arrival.</summary>
[Collection(nameof(SharedPostgres))]
[Extended]
public class OutboxLaneTests(PostgresServer server) : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private readonly Network _network = new();
    private string _database = "";
    private string _features = "";
    private ShopHost _app = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _database = await CreateDatabaseAsync();
        _app = await ShopHost.StartAsync(builder => builder
            .AddJob<Invoice>("invoices", "shop").AddLane<Invoice>(job => job.Customer)
            .AddJob<PaymentTimeout>("timeouts", "shop").AddOutbox<ModelDb>(pollEvery: Timeout.InfiniteTimeSpan)
            .Services.AddScoped(_ => new ModelDb(_database, _features))
            .AddSingleton(services => new TimeMachineClient(new()
            {
                Urls = { services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.Urls[0] },
                Handler = _network,
                RetryFor = TimeSpan.Zero,
                TryTimeout = TimeSpan.FromHours(1),
            })));
        _app.Cluster.RespondWith(HttpStatusCode.OK);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _network.Dispose();
        GC.SuppressFinalize(this);
    }

    [Theory]
    [InlineData("")]
    [InlineData("hilo")]
    public async Task Lanes_keep_their_order_across_transactions_and_reads(string features)
    {
        await CreateTableAsync(features);
        string[] customers = ["ada", "Ada", "100%_{a\\"];
        foreach (var numbers in Enumerable.Range(0, 100).Chunk(50))
        {
            await SaveAsync([.. numbers.SelectMany(_ => customers, (number, name) => new Invoice(name, number))]);
        }

        Assert.Equal(300, await FlushAsync());

        Assert.All(customers, customer => Assert.Equal(Enumerable.Range(0, 100), ArrivedFor(customer)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_entry_holds_back_only_its_own_lane_and_no_cancel(bool hasArrived)
    {
        await CreateTableAsync();
        await SaveAsync(new Invoice("ada", 0));
        await FlushAsync();
        await SaveAsync(new("ada", 1), new("ada", 2), new("ada", 3), new("bob", 1));
        _network.FailOnce[new("ada", 2)] = hasArrived;

        await FlushAsync();
        await SaveAsync(new("ada", 4), new("bob", 2));
        await ChangeAsync(outbox => outbox.Cancel<Invoice>("ada", "0"));
        await FlushAsync();

        Assert.Equal(hasArrived ? [0, 1, 2] : [0, 1], ArrivedFor("ada"));
        Assert.Equal([1, 2], ArrivedFor("bob"));

        await _app.AdvanceAsync(Minute);
        await FlushAsync();
        await _app.AdvanceAsync(Minute);

        var sent = _app.Cluster.Deliveries.Select(delivery => delivery.JobId).Where(id => id[1] == 'a');
        Assert.Equal(["{ada}1", "{ada}2", "{ada}3", "{ada}4"], sent);
    }

    [Fact]
    public async Task A_second_relay_does_not_overtake_the_first_in_a_lane()
    {
        await CreateTableAsync();
        await SaveAsync(new("ada", 1), new("ada", 2), new("ada", 3));
        _network.BeforeNext = async () => Assert.Equal(0, await FlushAsync());

        Assert.Equal(3, await FlushAsync());

        Assert.Equal([1, 2, 3], ArrivedFor("ada"));
    }

    [Fact]
    public async Task A_backlog_arrives_by_trigger_time_even_if_it_was_saved_in_reverse()
    {
        await CreateTableAsync();
        await ChangeAsync(outbox =>
        {
            foreach (var number in Enumerable.Range(0, 300).Reverse())
            {
                outbox.Schedule(new Invoice("ada", number), (number - 300) * Minute);
            }
        });

        Assert.Equal(300, await FlushAsync());

        Assert.Equal(Enumerable.Range(0, 300), ArrivedFor("ada"));
    }

    [Fact]
    public async Task A_job_that_is_replaced_by_an_earlier_one_arrives_in_its_new_place()
    {
        await CreateTableAsync();
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 1), 5 * Minute, "b"));
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 2), 10 * Minute, "a"));
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 3), Minute, "a"));
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 4), 20 * Minute, "c"));

        Assert.Equal(3, await FlushAsync());

        Assert.Equal([3, 1, 4], ArrivedFor("ada"));
    }

    [Fact]
    public async Task A_replaced_entry_that_has_failed_does_not_block_its_lane_for_ever()
    {
        await CreateTableAsync();
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 1), 10 * Minute, "a"));
        _network.FailOnce[new("ada", 1)] = false;
        await FlushAsync();
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 2), 5 * Minute, "a"));
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 3), 6 * Minute, "b"));

        await _app.AdvanceAsync(Minute);

        Assert.Equal(3, await FlushAsync());
        Assert.Equal([1, 2, 3], ArrivedFor("ada").Distinct());
    }

    [Fact]
    public async Task A_cancel_does_not_wait_for_an_extension_that_waits_for_its_lane()
    {
        await CreateTableAsync();
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 1), Minute, "timeout"));
        await FlushAsync();
        await SaveAsync(new Invoice("ada", 2));
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("ada", 1), 5 * Minute, "timeout"));
        _network.FailOnce[new("ada", 2)] = false;
        await FlushAsync();

        await ChangeAsync(outbox => outbox.Cancel<Invoice>("ada", "timeout"));
        await FlushAsync();
        await _app.AdvanceAsync(2 * Minute);

        Assert.Empty(_app.Cluster.Deliveries);
    }

    [Fact]
    public async Task A_shuffled_backlog_arrives_in_order_and_a_blocked_one_holds_no_other_lane()
    {
        await CreateTableAsync();
        var numbers = Enumerable.Range(0, 300).ToArray();
        new Random(1).Shuffle(numbers);
        await ChangeAsync(outbox =>
        {
            outbox.Schedule(new Invoice("bob", 0), 400 * Minute);
            Array.ForEach(numbers, number => outbox.Schedule(new Invoice("ada", number), (number + 5) * Minute));
        });
        _network.FailOnce[new("ada", 0)] = false;

        Assert.Equal(1, await FlushAsync());
        await _app.AdvanceAsync(Minute);
        Assert.Equal(300, await FlushAsync());

        Assert.Equal(Enumerable.Range(0, 300), ArrivedFor("ada"));
    }

    [Fact]
    public async Task With_HiLo_a_lane_follows_the_entries_of_a_process_with_higher_ids()
    {
        await CreateTableAsync("hilo");
        await using var first = new ModelDb(_database, "hilo other-process");
        await using var second = new ModelDb(_database, "hilo other-process");
        var outboxes = _app.Services.GetRequiredService<JobOutboxFactory>();
        outboxes.For(first).Schedule(new Invoice("ada", 2), TimeSpan.Zero);
        outboxes.For(second).Schedule(new Invoice("ada", 1), TimeSpan.Zero);
        await second.SaveChangesAsync(Token);

        outboxes.For(first).Schedule(new Invoice("ada", 3), TimeSpan.Zero);
        await first.SaveChangesAsync(Token);
        await FlushAsync();

        Assert.Equal([1, 2, 3], ArrivedFor("ada"));
    }

    [Theory]
    [InlineData("{lane}=4;0", """{"key":"ada","concurrency":4,"gap_ms":0}""")]
    [InlineData("{lane}=1;0;cg", """{"key":"ada"}""")]
    [InlineData("a=b,{lane}=1;500;c", """{"key":"ada","gap_ms":500}""")]
    public async Task An_entry_of_any_release_sends_the_limits_that_it_names(string tags, string lane)
    {
        await CreateTableAsync();
        await SaveAsync(new Invoice("ada", 1));
        await using var db = new ModelDb(_database, _features);
        Assert.Equal("{lane}=1;0;cg", (await db.Set<OutboxEntry>().SingleAsync(Token)).Tags);
        await db.Set<OutboxEntry>().ExecuteUpdateAsync(set => set.SetProperty(entry => entry.Tags, tags), Token);

        await FlushAsync();

        Assert.Equal(lane, Assert.Single(_network.Arrived)["lane"]!.ToJsonString());
    }

    [Theory]
    [InlineData("loose", "kX9a", "Kx9a")]
    [InlineData("loose", "rene", "rené")]
    [InlineData("loose rtrim", "ada", "ada ")]
    public async Task Similar_keys_and_ids_are_different_while_their_lanes_wait(string features, string a, string b)
    {
        await CreateTableAsync(features);
        await SaveAsync(new(a, 1), new(a, 2), new(b, 1), new(b, 2), new("bob", 1));
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("bob", 2), TimeSpan.Zero, a));
        await ChangeAsync(outbox => outbox.Schedule(new Invoice("bob", 3), TimeSpan.Zero, b));
        Array.ForEach([a, b, "bob"], customer => _network.FailOnce[new(customer, 1)] = false);

        Assert.Equal(0, await FlushAsync());
        await _app.AdvanceAsync(Minute);
        await FlushAsync();

        Assert.All([a, b], customer => Assert.Equal([1, 2], ArrivedFor(customer)));
        Assert.Equal([1, 2, 3], ArrivedFor("bob"));
    }

    [Fact]
    public async Task A_long_lane_that_fails_does_not_delay_a_lane_with_a_similar_key()
    {
        await CreateTableAsync("loose");
        await SaveAsync([.. Enumerable.Range(0, 300).Select(number => new Invoice("ada", number))]);
        await SaveAsync(new("Ada", 0), new("Ada", 1));
        _network.FailOnce[new("ada", 0)] = false;

        await FlushAsync();

        Assert.Equal([0, 1], ArrivedFor("Ada"));
    }

    [Theory]
    [InlineData("loose", "kX", "Kx")]
    [InlineData("loose", "rene", "rené")]
    [InlineData("loose rtrim", "ada", "ada ")]
    public async Task A_refused_job_neither_holds_a_similar_id_nor_is_dropped(string features, string a, string b)
    {
        await CreateTableAsync(features);
        await ChangeAsync(outbox => outbox.Schedule(new PaymentTimeout(1), Minute, a));
        await using var db = new ModelDb(_database, _features);
        var entries = db.Set<OutboxEntry>();
        await entries.ExecuteUpdateAsync(set => set.SetProperty(entry => entry.Route, "missing"), Token);
        await ChangeAsync(outbox => outbox.Schedule(new PaymentTimeout(2), Minute, b));

        await FlushAsync();

        Assert.Equal(a, (await entries.SingleAsync(Token)).JobId);
        Assert.NotNull(await _app.Jobs.GetAsync<PaymentTimeout>(b, Token));
    }

    protected virtual Task<string> CreateDatabaseAsync() => SqlProviders.CreateDatabaseAsync(server);

    private IEnumerable<int> ArrivedFor(string customer) => _network.Arrived.Select(InvoiceOf)
        .Where(invoice => invoice.Customer == customer).Select(invoice => invoice.Number);

    private static Invoice InvoiceOf(JsonNode job) =>
        new((string)job["meta"]!["customer"]!, (int)job["meta"]!["number"]!);

    private async Task CreateTableAsync(string features = "")
    {
        _features = features;
        await using var db = new ModelDb(_database, $"{features} released");
        await db.Database.EnsureCreatedAsync(Token);
    }

    private Task<int> FlushAsync() => _app.Services.GetRequiredService<OutboxRelay<ModelDb>>().FlushAsync(Token);

    private Task SaveAsync(params Invoice[] invoices) => ChangeAsync(outbox =>
        Array.ForEach(invoices, invoice => outbox.Schedule(invoice, TimeSpan.Zero, $"{invoice.Number}")));

    /// <summary>Each database has its own sequence, so the context must not use a cached block of HiLo ids.</summary>
    private async Task ChangeAsync(Action<JobOutbox<ModelDb>> change)
    {
        await using var db = new ModelDb(_database, _features == "hilo" ? "hilo other-process" : _features);
        change(_app.Services.GetRequiredService<JobOutboxFactory>().For(db));
        await db.SaveChangesAsync(Token);
    }

    private sealed record Invoice(string Customer, int Number);

    /// <summary>Notes the jobs that reach the cluster, and loses chosen requests or responses.</summary>
    private sealed class Network() : DelegatingHandler(new SocketsHttpHandler())
    {
        public ConcurrentQueue<JsonNode> Arrived { get; } = [];

        /// <summary>For each job, whether its request arrives before the connection breaks.</summary>
        public ConcurrentDictionary<Invoice, bool> FailOnce { get; } = [];

        public Func<Task>? BeforeNext { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token)
        {
            // The host declares itself, which is no request of the outbox.
            if (request.RequestUri!.Segments.Contains("application/"))
            {
                return await base.SendAsync(request, token);
            }

            if (BeforeNext is { } before)
            {
                BeforeNext = null;
                await before();
            }

            if (request.Content is not StringContent content || request.RequestUri.Segments.Contains("timeouts"))
            {
                return await base.SendAsync(request, token);
            }

            var job = JsonNode.Parse(await content.ReadAsStringAsync(token))!;
            var fails = FailOnce.TryRemove(InvoiceOf(job), out var arrives);
            if (fails && !arrives)
            {
                throw new HttpRequestException(HttpRequestError.ConnectionError);
            }

            var response = await base.SendAsync(request, token);
            Arrived.Enqueue(job);
            return fails ? throw new HttpRequestException(HttpRequestError.ResponseEnded) : response;
        }
    }
}
