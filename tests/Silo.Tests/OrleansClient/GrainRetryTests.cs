using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Silo.Tests.OrleansClient;

/// <summary>The repeats of an application's own calls of the grains.</summary>
[Extended]
[Collection(GatewayGroup.Name)]
public sealed class GrainRetryTests(GatewayCluster cluster)
{
    private static readonly JobSpec Nameless = new() { Route = "work", DelayMs = 3_600_000, Meta = "1"u8.ToArray() };
    private static readonly JobSpec Order = Nameless with { Id = "order-7" };
    private static readonly ErrorReply Unavailable = new(ErrorCodes.Unavailable, "The node stops.");

    [Fact]
    public async Task A_change_whose_response_is_lost_is_repeated_and_takes_effect_once()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        var jobs = await StartAsync(app);
        var lost = LoseFirstSuccess(app, nameof(jobs.CreateAsync));

        var created = (await jobs.CreateAsync(Nameless)).OrThrow();

        Assert.Equal(Assert.IsType<JobReply>(Assert.Single(lost)).Id, created.Id);
        Assert.Equal(created.Id, Assert.Single((await jobs.ListAsync(new JobQuery())).OrThrow().Jobs).Id);
    }

    [Fact]
    public async Task A_read_is_repeated_while_the_node_is_unavailable()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        var jobs = await StartAsync(app);
        (await jobs.CreateAsync(Order)).OrThrow();
        var refusalsLeft = 4;
        app.Try = async call =>
        {
            await call.Invoke();
            if (call.Result is JobReply && refusalsLeft-- > 0)
            {
                call.Result = new JobReply { Error = Unavailable };
            }
        };

        Assert.Equal("order-7", (await jobs.GetAsync("order-7")).Job?.Id);
    }

    [Fact]
    public async Task A_batch_is_repeated_until_each_job_has_a_result()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        var jobs = await StartAsync(app);
        var tryCount = 0;
        app.Try = async call =>
        {
            await call.Invoke();
            if (call.Result is BatchReply { Jobs: [{ IsOk: true }, { IsOk: true }, _] } batch)
            {
                // Only the results of two tries together are complete.
                var refused = new JobReply { Error = Unavailable };
                call.Result = batch with { Jobs = batch.Jobs.SetItem(tryCount++ % 2, refused) };
            }
        };

        var created = (await jobs.CreateManyAsync([Nameless, Nameless, Nameless with { Id = "" }])).OrThrow();

        Assert.Equal([true, true, false], created.Jobs.Select(static job => job.IsOk));
        Assert.Equal(2, (await jobs.ListAsync(new JobQuery())).OrThrow().Jobs.Length);
    }

    [Fact]
    public async Task A_job_can_be_changed_more_often_than_it_remembers_keys()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        var jobs = await StartAsync(app);
        (await jobs.CreateAsync(Order)).OrThrow();
        var isFull = false;
        app.Try = async call =>
        {
            await call.Invoke();
            isFull |= call.Result is JobReply { Error.Code: ErrorCodes.TooManyRequests };
        };

        for (var poll = new Poll(); !isFull; await poll.PauseAsync("The job has room for more keys."))
        {
            var moves = Enumerable.Range(0, 16).Select(_ => jobs.PutOffAsync("order-7", TimeSpan.FromDays(1)));

            // A stalled node may leave the outcome of a change without a key unknown.
            Assert.All(await Task.WhenAll(moves), move => Assert.True(
                move.Error is null or { Code: ErrorCodes.OutcomeUnknown }, move.Error?.Message));
        }
    }

    [Fact]
    public async Task A_change_that_takes_no_key_is_not_repeated_after_a_lost_response()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        await app.StartAsync();
        var tryCount = 0;
        app.Try = call => call.Grain is IKeysGrain && ++tryCount == 1 ? throw new TimeoutException() : call.Invoke();

        var reply = await app.Grains.Keys().CreateAsync(new ApiKeySpec { Name = "guest", Scopes = ["read:shop"] });

        Assert.Equal((ErrorCodes.OutcomeUnknown, 1), (reply.Error?.Code, tryCount));
    }

    [Fact]
    public async Task After_the_last_try_the_error_says_whether_something_may_have_changed()
    {
        await using var app = new GatewayApplication(cluster.Gateways) { RetryFor = TimeSpan.FromMilliseconds(200) };
        await app.StartAsync();
        var jobs = app.Grains.Jobs(app.Database, "orders");
        app.Try = static call => call.Grain is IJobsGrain ? throw new TimeoutException("No response.") : call.Invoke();

        var (read, change) = (await jobs.GetAsync("order-7"), await jobs.CreateAsync(Order));

        Assert.Equal((ErrorCodes.Unavailable, ErrorCodes.OutcomeUnknown), (read.Error?.Code, change.Error?.Code));
        Assert.Contains("No response. The change may or may not", change.Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_stays_the_reply_of_the_node()
    {
        await using var app = new GatewayApplication(cluster.Gateways, GatewayCluster.ReaderKey);
        await app.StartAsync();

        var refusal = (await app.Grains.Jobs("shop", "orders").CreateAsync(Order)).Error;

        Assert.Equal((ErrorCodes.Forbidden, "write:shop"), (refusal?.Code, refusal?.Details["scope"]));
    }

    private static async Task<IJobsGrain> StartAsync(GatewayApplication app)
    {
        await app.StartAsync();
        (await app.Grains.Routes(app.Database).PutAsync(RouteSpec.ForWorkers("work"))).OrThrow();
        return app.Grains.Jobs(app.Database, "orders");
    }

    private static List<Reply> LoseFirstSuccess(GatewayApplication app, string method)
    {
        var lost = new List<Reply>();
        app.Try = async call =>
        {
            await call.Invoke();
            if (call.MethodName == method && lost.Count == 0 && call.Result is Reply { IsOk: true } reply)
            {
                lost.Add(reply);
                throw new TimeoutException();
            }
        };
        return lost;
    }
}
