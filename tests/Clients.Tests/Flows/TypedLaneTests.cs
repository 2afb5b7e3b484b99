using Shop;
using TimeMachine.Clients.Tests.Silos;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Flows;

/// <summary>Lanes in the typed API.</summary>
public sealed class TypedLaneTests
{
    private const string Paid = "{customer-7}payments:42";
    private const string Shipped = "{customer-7}shipments:42";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly NewJobOptions InLane = new() { Lane = "customer-7", Id = "42" };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failing_job_blocks_another_type_until_it_is_given_up(bool hasWorker)
    {
        await using var app = await TestApplication.StartAsync(builder =>
        {
            builder.AddOrders().AddHandler<OrderPaid, Failing>().AddHandler<OrderShipped, Shipping>();
            builder.Services.AddSingleton<Inbox>();
            _ = hasWorker ? builder.AddWorker("orders") : builder;
        });
        var inbox = app.Services.GetRequiredService<Inbox>();
        var id = await Flow.ScheduleOrderAsync(app.Jobs);
        await app.Jobs.ScheduleAsync(new OrderShipped(8), InLane with { Lane = "customer-8" });

        await app.Cluster.AdvanceAsync(Minute);

        Assert.Equal(Shipped, id);
        Assert.Equal([new OrderShipped(8)], inbox);
        var waiting = (await app.Jobs.GetAsync<OrderShipped>(id))!.Details;
        Assert.Equal((true, Paid, "customer-7"), (waiting.WaitsInLane, waiting.BlockedBy, waiting.Lane!.Key));
        var lane = Assert.Single(await app.Cluster.Client.ListLanesAsync());
        Assert.Equal(("customers", 1, Paid), (lane.Collection, lane.WaitingCount, lane.Blocker!.Id));

        var givenUp = await app.Jobs.GiveUpAsync<OrderPaid>(Paid);
        await app.Cluster.AdvanceAsync(Minute);

        Assert.Equal(JobState.Dead, givenUp.State);
        Assert.Equal([new OrderShipped(8), new OrderShipped(42)], inbox);
    }

    [Fact]
    public async Task Each_type_finds_and_cancels_only_its_own_jobs()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddOrders());
        var (jobs, at) = (app.Jobs, app.Cluster.Time.GetUtcNow() + Minute);
        var tagged = InLane with { At = at, Tags = new Dictionary<string, string> { ["shop"] = "a" } };
        await jobs.ScheduleAsync(new OrderPaid(1), tagged);
        await jobs.ScheduleAsync(new OrderPaid(2), tagged with { Lane = null });
        await jobs.ScheduleAsync(new OrderShipped(3), tagged);

        var batch = await jobs.ScheduleManyAsync<OrderPaid>(
            [new(new(4), at, "4") { Lane = "k" }, new(new(5), at, "5"), new(new(6), at) { Lane = "k" }]);

        Assert.Equal(["{k}payments:4", "5"], batch.Take(2).Select(job => job.Id));
        Assert.StartsWith("{k}payments:", batch[2].Id, StringComparison.Ordinal);
        Assert.Equal([1, 2, 4, 5, 6], await jobs.ListAsync<OrderPaid>().Select(OrderOf).Order().ToListAsync());
        Assert.Equal([1, 2, 4, 5, 6], await jobs.SearchAsync<OrderPaid>().Select(OrderOf).Order().ToListAsync());
        var count = await jobs.CountAsync<OrderPaid>();
        Assert.Equal((5, 5), (count.Total, count.States[JobState.Scheduled]));
        Assert.Equal("payments", (await jobs.GetAsync<OrderPaid>("42"))!.Details.Collection);
        Assert.Null(await jobs.GetAsync<OrderPaid>(Shipped));
        Assert.Equal(CancelOutcome.NotFound, await jobs.CancelAsync<OrderPaid>(Shipped));
        Assert.Equal(2, (await jobs.CancelAllAsync<OrderPaid>("shop", "a")).Changed);
        Assert.Equal(CancelOutcome.Won, await jobs.CancelAsync<OrderShipped>(Shipped));

        static int OrderOf(Job<OrderPaid> job) => job.Data!.Order;
    }

    [Fact]
    public async Task A_lane_of_one_type_only_prefixes_the_id_also_in_concurrent_calls_and_batches()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJob<Edit>("edits", "hook"));
        var lane = new JobLane("k") { Concurrency = 3, Gap = TimeSpan.Zero };
        var untyped = app.Cluster.Client.Jobs("edits");
        var spec = new JobSpec { Id = "b", Route = "hook", Meta = "{}", Delay = Minute, Lane = lane };

        var created = await Task.WhenAll(Enumerable.Range(0, 20).Select(
            number => app.Jobs.ScheduleAsync(new Edit(number), new NewJobOptions { Lane = lane })));
        var named = await app.Jobs.ScheduleAsync(new Edit(0), new NewJobOptions { Lane = lane, Id = "a" });
        var batch = await untyped.CreateManyAsync([spec, spec with { Id = "{k}c" }]);
        var put = await untyped.PutAsync(spec);

        Assert.All(created, job => Assert.StartsWith("{k}", job.Id, StringComparison.Ordinal));
        Assert.Equal(["{k}a", "{k}b", "{k}c", "{k}b"], [named.Id, batch[0].Id, batch[1].Id, put.Id]);
        Assert.Equal(named.Id, app.Jobs.IdOf<Edit>("k", "a"));
        var lanes = await untyped.ListAsync().Select(job => job.Lane).ToListAsync();
        Assert.Equal(Enumerable.Repeat<JobLane?>(lane, 23), lanes);
    }

    [Fact]
    public async Task Jobs_that_need_several_requests_enter_their_lane_by_trigger_time()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJob<Edit>("edits", "hook"));
        var large = $"\"{new string('x', 200_000)}\"";
        var newestFirst = Enumerable.Range(0, 6).Reverse().Select(number => new JobSpec
        {
            Id = $"{number}",
            Route = "hook",
            Meta = large,
            Delay = number * Minute,
            Lane = "k",
        });

        var created = await app.Cluster.Client.Jobs("edits").CreateManyAsync(newestFirst);

        Assert.Equal(["{k}5", "{k}4", "{k}3", "{k}2", "{k}1", "{k}0"], created.Select(job => job.Id));
        Assert.Equal(created.OrderBy(job => job.TriggerTime), created.OrderBy(job => job.Version));
    }

    [Fact]
    public async Task A_bad_key_and_a_replace_that_would_leave_a_shared_lane_store_nothing()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddOrders());
        NewJobOptions[] refused =
        [
            InLane with { Lane = "" }, InLane with { Lane = "a}b" }, InLane with { Id = "{other}42" },
            new() { Id = Paid },
        ];

        foreach (var options in refused)
        {
            var error = await Assert.ThrowsAsync<ArgumentException>(() => app.Jobs.SetAsync(new OrderPaid(1), options));
            Assert.Contains("Lane", error.Message, StringComparison.Ordinal);
        }

        Assert.Equal(0, (await app.Cluster.Client.CountAsync()).Total);
    }

    [Fact]
    public void A_shared_collection_belongs_to_no_type()
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { }).AddOrders().AddJob<Edit>("edits", "hook");

        Assert.Throws<ArgumentException>(() => builder.AddJob<SalesReport>("customers", "hook"));
        Assert.Throws<ArgumentException>(() => builder.ShareLanes<Edit>("payments"));
        Assert.Throws<ArgumentException>(() => builder.ShareLanes<OrderPaid>("others"));
        Assert.Throws<ArgumentException>(() => builder.AddJob<SalesReport>("a:b", "hook").ShareLanes<SalesReport>("c"));
    }

    [Fact]
    public async Task The_jobs_of_grains_share_a_lane_and_keep_its_gap()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(server, "shop", builder => builder
            .AddGrainJob<string>("texts").ShareLanes<GrainJob<string>>("parcels")
            .AddGrainJob<Snooze>("snoozes").ShareLanes<GrainJob<Snooze>>("parcels"));
        var options = new NewJobOptions { Lane = new JobLane("k") { Gap = 10 * Minute }, Id = "a" };
        await silo.Jobs.ScheduleAsync(silo.JobOf("first"), options);
        await silo.Jobs.ScheduleAsync(silo.JobOf(new Snooze("replaced")), options);
        await silo.Jobs.DebounceAsync(silo.JobOf(new Snooze("second")), options);

        await server.AdvanceAsync(9 * Minute);
        var early = silo.Inbox.ToList();
        await server.AdvanceAsync(2 * Minute);

        Assert.Equal(["first"], early);
        Assert.Equal(["first", new Snooze("second")], silo.Inbox);
    }

    private sealed class Failing : JobHandler<OrderPaid>
    {
        public override Task<JobOutcome> HandleAsync(
            OrderPaid job, AttemptContext context, CancellationToken cancellationToken) =>
            Task.FromResult(JobOutcome.RetryAfter(10 * Minute));
    }

    private sealed class Shipping(Inbox inbox) : JobHandler<OrderShipped>
    {
        public override Task<JobOutcome> HandleAsync(
            OrderShipped job, AttemptContext context, CancellationToken cancellationToken)
        {
            inbox.Enqueue(job);
            return Task.FromResult(JobOutcome.Done);
        }
    }
}
