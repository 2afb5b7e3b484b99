using TimeMachine.Core.Loop;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Simulation.Kernel;
using StoredPlan = TimeMachine.Grains.Cluster.ClusterPlan;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Connects the product's <see cref="NodeStops"/> to the simulated nodes.</summary>
internal sealed class SimDrains(SimTasks tasks, ClusterPlan plan, IReadOnlyList<SimNode> nodes) : INodeDrains
{
    private const long SampleEveryUs = 500_000;
    private static readonly Counter Drained = Counter.Reach("nodes drained");
    private readonly Dictionary<NodeLoop, Readiness> _processes = [];

    public NodeStops Stops => new(this);

    /// <summary>Delays a message to or from a node. By default, each call completes at once.</summary>
    public Func<Task> TravelAsync { get; init; } = static () => Task.CompletedTask;

    /// <summary>Draws whether a node's description is lost.</summary>
    public Func<bool> IsLost { get; init; } = static () => false;

    public StoredPlan? Plan => plan.Stored;

    /// <summary>Returns the result of a call that has met no delay.</summary>
    public static T ResultOf<T>(Task<T> call)
    {
        Invariant.Require(call.IsCompleted);
        return call.GetAwaiter().GetResult();
    }

    public async Task<List<DescribedNode>> DescribeAsync(StoredPlan plan) =>
        [.. (await Task.WhenAll(nodes.Select(DescribeAsync))).OfType<DescribedNode>()];

    public async Task DrainAsync(string node, TimeSpan duration)
    {
        await TravelAsync();
        var target = nodes.Single(each => each.Name == node);
        if (target.Loop is not { } process)
        {
            return;
        }

        var isFirst = _processes.TryAdd(process, new Readiness(tasks.Time));
        _processes[process].DrainFor(duration);
        target.World.Count(Drained, duration > TimeSpan.Zero ? 1 : 0);
        target.World.Trace($"node {node} is drained for {duration}");
        if (isFirst)
        {
            _ = tasks.Start(() => FollowAsync(target, process));
        }
    }

    private async Task<DescribedNode?> DescribeAsync(SimNode node)
    {
        await TravelAsync();
        if (node.Core is null || IsLost())
        {
            return null;
        }

        var isLeaving = _processes.GetValueOrDefault(node.Loop!)?.IsLeaving ?? node.IsStopping;
        var description = new NodeDescription { Report = [], IsLeaving = isLeaving };
        var report = NodeReports.Of(node.Loop!, isLeaving);
        await TravelAsync();
        return new DescribedNode(report, description);
    }

    /// <summary>Like the product's samples, it passes the drain to the node's thread twice a second.</summary>
    private async Task FollowAsync(SimNode node, NodeLoop process)
    {
        do
        {
            await tasks.DelayAsync(SampleEveryUs);
            if (node.Core is not null && node.Loop == process)
            {
                PlannedStop.FollowDrain(process, _processes[process].IsLeaving);
                node.Turn();
            }
        }
        while (node.Loop == process && (node.Core is null || _processes[process].IsLeaving));

        _processes.Remove(process);
    }
}
