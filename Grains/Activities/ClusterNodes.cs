using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Activities;

/// <summary>Reads from the nodes of the cluster through their <see cref="IRaftLogGrain"/>.</summary>
internal sealed partial class ClusterNodes(NodeService service, IGrainFactory grains, ILogger<ClusterNodes> log)
    : INodes
{
    /// <remarks>A node that is being removed is included while it runs: it may still lead vnodes.</remarks>
    public Task<NodeActivity?[]> ReadActivityAsync(string database, int lastMinute) => Task.WhenAll(
        from planned in service.Plan?.Nodes ?? []
        where planned.IsIn || service.NameOfActive(new NodeId(planned.Id)) is not null
        select TryAskAsync(new NodeId(planned.Id), node => node.ReadActivityAsync(database, lastMinute)));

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
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNoResponse(node, error);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "{Node} did not respond to a request for its recent activity.")]
    private partial void LogNoResponse(string node, Exception error);
}
