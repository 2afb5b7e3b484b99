using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>Reads from the nodes of the cluster through their <see cref="IRaftLogGrain"/>.</summary>
internal sealed partial class ClusterNodes(NodeService service, IGrainFactory grains, ILogger<ClusterNodes> log)
    : INodes
{
    public Task<NodeActivity?[]> ReadActivityAsync(string database, int lastMinute) =>
        AskAllAsync(node => node.ReadActivityAsync(database, lastMinute));

    public async Task<VNodeChanges[]> ReadChangesAsync(ChangeQuery query) =>
        [.. (await AskAllAsync(node => node.ReadChangesAsync(query))).SelectMany(static replicas => replicas ?? [])];

    /// <summary>A node that is being removed is asked while it runs, because it may still lead vnodes.</summary>
    private Task<T?[]> AskAllAsync<T>(Func<IRaftLogGrain, Task<T?>> ask)
        where T : class => Task.WhenAll(
        from planned in service.Plan?.Nodes ?? []
        where planned.IsIn || service.NameOfActive(new NodeId(planned.Id)) is not null
        select TryAskAsync(new NodeId(planned.Id), ask));

    private async Task<T?> TryAskAsync<T>(NodeId target, Func<IRaftLogGrain, Task<T?>> ask)
        where T : class
    {
        if (service.NameOfActive(target) is not { } node)
        {
            return null;
        }

        try
        {
            return await ask(grains.RaftLog(node));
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
