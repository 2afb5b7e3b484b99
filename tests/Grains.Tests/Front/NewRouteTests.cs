using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Tests.Delivery;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Tests.Front;

/// <summary>A new route is acknowledged before all nodes know it.</summary>
public sealed class NewRouteTests
{
    private const int ProofMs = 700;
    private readonly LaggingNode _node = new();
    private readonly NodeServiceOptions _options = new() { Node = new NodeSettings(), ClusterIdentity = "a" };

    private WorkersGrain Workers =>
        new(_node, _node, new WorkerRoster(_node.Time), _options, _node.Time) { Database = "shop" };

    [Theory]
    [InlineData("pull")]
    [InlineData("watch")]
    [InlineData("forecast")]
    public async Task A_node_confirms_its_routes_only_if_it_does_not_know_the_route(string call)
    {
        string?[] errors = [await ErrorOfAsync(call, "new"), await ErrorOfAsync(call, "new")];

        Assert.All(errors, Assert.Null);
        Assert.Equal(1, _node.ProofCount);
    }

    [Theory]
    [InlineData("pull", true, ErrorCodes.RouteNotFound)]
    [InlineData("watch", true, ErrorCodes.RouteNotFound)]
    [InlineData("forecast", true, ErrorCodes.RouteNotFound)]
    [InlineData("pull", false, ErrorCodes.Unavailable)]
    [InlineData("watch", false, ErrorCodes.Unavailable)]
    [InlineData("forecast", false, ErrorCodes.Unavailable)]
    public async Task A_route_is_missing_only_with_a_proof(string call, bool canProve, string code)
    {
        _node.CanProve = canProve;

        Assert.Equal(code, await ErrorOfAsync(call, "absent"));
    }

    [Fact]
    public async Task A_missing_route_does_not_hold_up_the_other_routes_of_a_watch()
    {
        await _node.ConfirmRoutesAsync();
        _node.CanProve = false;
        var watches = new WatchGrain(_node, _node, new WorkerRoster(_node.Time)) { Database = "shop" };

        var reply = await watches.WatchAsync(
            new WatchSpec { Routes = ["new", "absent"] }, TestContext.Current.CancellationToken);

        Assert.Null(reply.Error);
        Assert.Equal("absent", Assert.Single(reply.Missing));
        Assert.Equal(1, _node.ProofCount);
    }

    [Fact]
    public async Task The_wait_for_the_proof_does_not_count_as_the_age_of_pulled_jobs()
    {
        var reply = await Workers.PullAsync("new", new PullSpec(), TestContext.Current.CancellationToken);

        Assert.Equal(ProofMs, reply.WaitedMs);
    }

    private async Task<string?> ErrorOfAsync(string call, string route)
    {
        var cancellation = TestContext.Current.CancellationToken;
        if (call == "pull")
        {
            return (await Workers.PullAsync(route, new PullSpec(), cancellation)).Error?.Code;
        }

        if (call == "forecast")
        {
            return (await new Searches(_node, _node.Time).ForecastAsync("shop", new() { Route = route })).Error?.Code;
        }

        var watches = new WatchGrain(_node, _node, new WorkerRoster(_node.Time)) { Database = "shop" };
        var reply = await watches.WatchAsync(new WatchSpec { Routes = [route] }, cancellation);
        return reply.Error?.Code ?? (reply.Missing.IsEmpty ? null : ErrorCodes.RouteNotFound);
    }

    /// <summary>Learns of the pull route "new" only when it confirms its routes.</summary>
    private sealed class LaggingNode : IVNodes, IPolls, IWatches
    {
        public ManualTime Time { get; } = new();

        public RouteTable KnownRoutes { get; } = new();

        public bool CanProve { get; set; } = true;

        public int ProofCount { get; private set; }

        public int Count => 1;

        public FeatureLevel Level => FeatureLevel.Newest;

        public Task<bool> ConfirmRoutesAsync()
        {
            Time.Advance(TimeSpan.FromMilliseconds(ProofMs));
            ProofCount++;
            var key = RouteKey.Of("shop", "new");
            KnownRoutes.Put(new Route { Key = key, WebhookUrl = "", Revision = new(ProofCount) });
            return Task.FromResult(CanProve);
        }

        public bool IsPullRoute(RouteKey key) => KnownRoutes.TryGet(key, out _);

        public Task<PollResult> PullAsync(PollRequest poll, CancellationToken cancellation) =>
            Task.FromResult(IsPullRoute(poll.Route)
                ? new PollResult(new JobAnswer(ErrorCode.None) { Body = new PulledJobs([]) }, WaitedMs: 0)
                : new PollResult(new JobAnswer(ErrorCode.RouteNotFound)));

        public Task<JobAnswer> WatchAsync(WatchRequest watch, CancellationToken cancellation) =>
            AnswerWith(new WatchedRoutes([], watch.Routes.FindAll(key => !IsPullRoute(key))));

        public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call) =>
            AnswerWith(new VNodeForecast([[], []], [[], []], IsExact: true));

        public Task<JobAnswer> AskAsync(KeyedCall call) => throw new NotSupportedException();

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            throw new NotSupportedException();

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls) => throw new NotSupportedException();

        private static Task<JobAnswer> AnswerWith(IAnswerBody body) =>
            Task.FromResult(new JobAnswer(ErrorCode.None) { Body = body });
    }
}
