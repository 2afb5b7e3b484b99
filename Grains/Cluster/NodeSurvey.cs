using Microsoft.Extensions.Logging;
using TimeMachine.Core.Cluster;

namespace TimeMachine.Grains.Cluster;

/// <summary>Asks all active nodes at once. A node that does not respond within a second is left out.</summary>
internal sealed partial class NodeSurvey(
    LocalNode local, IGrainFactory grains, TimeProvider time, ILogger<NodeSurvey> log) : INodeDrains
{
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(Keeper.ReportWaitMs);

    public ClusterPlan? Plan => local.Plan;

    /// <summary>Collects the reports of the plan's nodes.</summary>
    public async Task<ClusterReports> ReportsAsync(ClusterPlan plan) => new(await AskAllAsync(
        plan, static async (node, id) => await node.ReportAsync() is { } bytes ? Decode(bytes, id) : null));

    public Task<List<DescribedNode>> DescribeAsync(ClusterPlan plan) => AskAllAsync(plan, static async (node, id) =>
        await node.DescribeAsync() is { } found ? new DescribedNode(Decode(found.Report, id), found) : null);

    public Task DrainAsync(string node, TimeSpan duration) => grains.Node(node).DrainAsync(duration);

    private static NodeReport Decode(byte[] bytes, NodeId planned)
    {
        var report = NodeReport.Decode(bytes)
            ?? throw new InvalidDataException("This version cannot read the node's report.");

        // A node that has registered in an older copy of the SQL database can have the id of another node.
        return report.Node == planned
            ? report
            : throw new InvalidDataException($"It has the id {report.Node.Value}, but the plan has {planned.Value}.");
    }

    private async Task<List<T>> AskAllAsync<T>(ClusterPlan plan, Func<INodeGrain, NodeId, Task<T?>> ask)
        where T : class
    {
        var active = plan.Nodes.Where(node => local.NameOfActive(new NodeId(node.Id)) is not null);
        return [.. (await Task.WhenAll(active.Select(node => TryAskAsync(node, ask)))).OfType<T>()];
    }

    private async Task<T?> TryAskAsync<T>(PlannedNode node, Func<INodeGrain, NodeId, Task<T?>> ask)
        where T : class
    {
        try
        {
            return await ask(grains.Node(node.Name), new NodeId(node.Id)).WaitAsync(Wait, time);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNoReport(node.Name, error.Message);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "Node {Node} did not report its state: {Reason}")]
    private partial void LogNoReport(string node, string reason);
}

/// <summary>A node's description, and the report in it.</summary>
internal sealed record DescribedNode(NodeReport Report, NodeDescription Description);
