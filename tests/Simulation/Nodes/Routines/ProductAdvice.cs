using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Runs the product's code to get its advice for an operator. Some of the nodes' reports are left
/// out.</summary>
internal sealed class ProductAdvice(SimTasks tasks, ClusterPlan plan, IReadOnlyList<SimNode> nodes, Draws draws)
{
    private const int MissingEvery = 10;
    private readonly Dictionary<SimNode, (NodeLoop Loop, int Incarnation, NodeFilling Filling)> _processes = [];
    private readonly SimDrains _complete = new(tasks, plan, nodes);
    private readonly SimDrains _lossy = new(tasks, plan, nodes) { IsLost = () => draws.Chance(1, MissingEvery) };

    /// <summary>Called when a new disk first counts as filled.</summary>
    public required Action<SimNode> Filled { get; init; }

    /// <summary>Returns whether the node's <c>/readyz</c> succeeds.</summary>
    public bool IsReady(SimNode node)
    {
        if (node.Core is null)
        {
            return false;
        }

        var (loop, filling) = (node.Loop!, FillingOf(node));
        if (!filling.IsComplete)
        {
            var reports = Collect(node);
            var own = reports.Of(loop.Core.Self)!;
            var isNewDisk = own.Tag != filling.FilledTag;
            filling.Observe(plan.ForKeeper, reports, own, OwnReadiness.VotingGroupsOf(loop), loop.Now);
            if (isNewDisk && filling.IsComplete)
            {
                Filled(node);
            }
        }

        return filling.IsComplete && OwnReadiness.ReasonOf(loop).Length == 0;
    }

    public bool MayStop(SimNode node) => MayStop(node, _lossy);

    /// <summary>Lists the running nodes that may stop, judged with the reports of all of them.</summary>
    public List<SimNode> FindStoppable() => [.. nodes.Where(node => node.Core is not null && MayStop(node, _complete))];

    public bool HasLeft(SimNode node) =>
        Departures.GroupsHolding(new NodeId(node.Host.Address), plan.Target.VNodeCount, Collect()).Count == 0;

    public bool HasAllCopies() =>
        ClusterHealth.Of(plan.ForKeeper, Collect()) is { Leaderless.Count: 0, UnderReplicated.Count: 0 };

    /// <summary>Returns whether all groups have leaders and the health has no warning about zones.</summary>
    public bool SurvivesAnyZone() => ClusterHealth.Of(plan.ForKeeper, Collect()) is { Leaderless.Count: 0 } health
        && health.Problems.All(static problem => problem.Code != "zones");

    private static bool MayStop(SimNode node, SimDrains drains) =>
        SimDrains.ResultOf(drains.Stops.CheckAsync(node.Name)).MayStop;

    /// <summary>Each process has its own, and finds the tag that an earlier one has stored on its disk.</summary>
    private NodeFilling FillingOf(SimNode node)
    {
        var isKnown = _processes.TryGetValue(node, out var last);
        if (!isKnown || last.Loop != node.Loop)
        {
            var tag = isKnown && last.Incarnation == node.Host.Incarnation ? last.Filling.FilledTag : 0;
            _processes[node] = last = (node.Loop!, node.Host.Incarnation, new NodeFilling(tag));
        }

        return last.Filling;
    }

    private ClusterReports Collect(SimNode? asker = null) => new(nodes
        .Where(node => node.Core is not null && (node == asker || !draws.Chance(1, MissingEvery)))
        .Select(static node => node.Report()));
}
