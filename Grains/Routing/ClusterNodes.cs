using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Routing;

/// <summary>Reads from the nodes of the cluster through their <see cref="INodeGrain"/>.</summary>
internal sealed partial class ClusterNodes(LocalNode local, IGrainFactory grains, ILogger<ClusterNodes> log)
    : INodes
{
    public Task<NodeActivity?[]> ReadActivityAsync(string database, int lastMinute) =>
        AskAllAsync(node => node.ReadActivityAsync(database, lastMinute));

    public Task<NodeHistory?[]> ReadHistoryAsync(HistoryQuery query) =>
        AskAllAsync(node => node.ReadHistoryAsync(query));

    public Task<WorkerReport?[]> ReadWorkersAsync(string database) =>
        AskAllAsync(node => node.ReadWorkersAsync(database));

    public async Task<VNodeChanges[]> ReadChangesAsync(ChangeQuery query) =>
        [.. (await AskAllAsync(node => node.ReadChangesAsync(query))).SelectMany(static replicas => replicas ?? [])];

    /// <summary>A node that is being removed is asked while it runs, because it may still lead vnodes.</summary>
    private Task<T?[]> AskAllAsync<T>(Func<INodeGrain, Task<T?>> ask)
        where T : class => Task.WhenAll(
        from planned in local.Plan?.Nodes ?? []
        where planned.IsIn || local.NameOfActive(new NodeId(planned.Id)) is not null
        select TryAskAsync(new NodeId(planned.Id), ask));

    private async Task<T?> TryAskAsync<T>(NodeId target, Func<INodeGrain, Task<T?>> ask)
        where T : class
    {
        if (local.NameOfActive(target) is not { } node)
        {
            return null;
        }

        try
        {
            return await ask(grains.Node(node)).WaitAsync(NodeGrainExtensions.CallMax);
        }
        catch (Exception error) when (Outages.IsOutage(error))
        {
            LogNoResponse(node, error);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "{Node} did not respond to a request for its recent activity.")]
    private partial void LogNoResponse(string node, Exception error);
}
