using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Routing;

/// <summary>Reaches the vnodes through the router, which exists only while the node is open.</summary>
internal sealed class RoutedVNodes(LocalNode local, LocalRouter router, ISystemGroup systemGroup) : IVNodes
{
    public int Count => router.Current?.VNodeCount ?? 0;

    public FeatureLevel Level => local.Level;

    public RouteTable? KnownRoutes => local.Host?.Routes;

    public string FirstStartWait => local.FirstStartWait;

    public async Task<bool> ConfirmRoutesAsync() => await systemGroup.RoutesAsync().ConfigureAwait(false) is not null;

    public Task<JobAnswer> AskAsync(KeyedCall call) => router.Current!.AskAsync(call);

    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
        router.Current!.MayBegin(database, count, bytes, out retryAfterMs);

    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls) => router.Current!.AskAllAsync(calls);

    public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call) => router.Current!.AskAsync(GroupId.Of(vnode), call);

    public List<Task<JobAnswer>> AskEach(List<KeyedCall> calls) => router.Current!.AskEach(calls);

    public List<Task<JobAnswer>> AskVNodes(List<(VNodeId VNode, GroupCall Call)> calls) =>
        calls.Count == 0 ? [] : router.Current!.AskVNodes(calls);

    public bool[] FindLed() => router.Current?.FindLed() ?? [];
}
