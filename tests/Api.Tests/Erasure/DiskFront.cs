using System.Text;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>Connects the product's grains to the leaders of a <see cref="DiskCluster"/>. Not thread-safe.</summary>
internal sealed class DiskFront(DiskCluster cluster) : IVNodes, ISystemGroup, IPolls, IWatches, INode, INodes
{
    public int Count => 1;

    public FeatureLevel Level => FeatureLevel.Newest;

    private NodeCore Leader => cluster.LeaderOf(DiskCluster.VNode).Core;

    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs)
    {
        retryAfterMs = 0;
        return true;
    }

    public Task<JobAnswer> AskAsync(KeyedCall call) => AskAsync(default, call);

    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls) => Task.WhenAll(calls.Select(AskAsync));

    public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call) =>
        Task.FromResult(cluster.Call(DiskCluster.VNode, call));

    public Task<JobAnswer> AskAsync(SystemCommand command) =>
        Task.FromResult(cluster.Call(GroupId.System, new SystemCall(command)));

    public Task<RouteTable?> RoutesAsync() => Task.FromResult<RouteTable?>(Leader.Routes);

    public Task<long> UnfinishedAsync(RouteKey route) => Task.FromResult(Leader.UnfinishedLed(route));

    public Task<DatabaseUse> UseAsync(string database) =>
        Task.FromResult(Leader.UseOf(Encoding.UTF8.GetBytes(database)));

    public bool IsPullRoute(RouteKey route) => Leader.Routes.TryGet(route, out var found) && found.IsPull;

    public Task<PollResult> PullAsync(PollRequest poll, CancellationToken cancellation) =>
        Task.FromResult(new PollResult(cluster.Call(
            DiskCluster.VNode, (node, token) => node.Core.Pull(token, poll, node.Loop.Now, node.Loop.Output))));

    public Task<JobAnswer> WatchAsync(WatchRequest watch, CancellationToken cancellation) =>
        Task.FromResult(cluster.Call(
            DiskCluster.VNode, (node, token) => node.Core.Watch(token, watch, node.Loop.Now, node.Loop.Output)));

    public Task<NodeHistory?[]> ReadHistoryAsync(HistoryQuery query) =>
        Task.FromResult<NodeHistory?[]>([.. cluster.Nodes.Select(node => node.Recent.Read(query))]);

    public Task<NodeActivity?[]> ReadActivityAsync(string database, int lastMinute) =>
        Task.FromResult<NodeActivity?[]>([.. cluster.Nodes.Select(node => node.Recent.Read(database, lastMinute))]);

    public StoredKeys ReadKeys() => new()
    {
        Keys = [.. Leader.Routes.Keys.ByName.Values.Select(static key => new StoredKey(KeyMapper.RecordOf(key), []))],
    };

    public bool IsReady(out string reason)
    {
        reason = "";
        return true;
    }

    public Task HandOverAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<WorkerReport?[]> ReadWorkersAsync(string database) => throw new NotSupportedException();

    public Task<VNodeChanges[]> ReadChangesAsync(ChangeQuery query) => throw new NotSupportedException();
}
