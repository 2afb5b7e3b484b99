using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Decides which nodes the system group retires. A retired node triggers no jobs and does not hold the feature
/// level. If it is still in the plan, it is away: see <see cref="Healing"/>.</summary>
public static class Departures
{
    /// <summary>Returns the groups that a leaving node has not left yet, in order. A group's leader proves that it has
    /// left. For a group without a leader, it is enough that the node itself reports no replica.</summary>
    public static List<GroupId> GroupsHolding(NodeId node, int vnodeCount, ClusterReports reports)
    {
        var held = reports.Of(node)?.Replicas.Select(static replica => replica.Group).ToHashSet();
        return [.. Enumerable.Range(0, vnodeCount + 1).Select(static number => new GroupId(number)).Where(Holds)];

        bool Holds(GroupId group) => reports.LeaderOf(group) is { } leader
            ? !leader.Report.Excludes(node)
            : held is null || held.Contains(group);
    }

    /// <param name="plan">The intended state.</param>
    /// <param name="admitted">The system group's state.</param>
    /// <param name="reports">The reports from admitted disks.</param>
    internal static IEnumerable<KeeperNode> ToRetire(KeeperPlan plan, AdmittedNodes admitted, ClusterReports reports)
    {
        foreach (var node in plan.Nodes.Where(node => admitted.IsActive(node.Node)))
        {
            // A new leader of the system group counts the silence from its election, so it never acts too early.
            var isAway = reports.Of(node.Node) is null && admitted.Nodes[node.Node].SilentMs >= plan.HealAfterMs;
            var retires = node.IsIn
                ? isAway && MayHeal(plan, admitted, reports)
                : isAway || GroupsHolding(node.Node, plan.Target.VNodeCount, reports).Count == 0;

            // The node's own report is no proof: it may have rejoined the system group, and have no replica yet.
            if (retires && (isAway || reports.LeaderOf(GroupId.System) is not null))
            {
                yield return node;
            }
        }
    }

    /// <summary>There must be enough running nodes. And the retirement must not raise the feature level: the
    /// absent node may be the one with which the operator keeps a way back to the previous version.</summary>
    private static bool MayHeal(KeeperPlan plan, AdmittedNodes admitted, ClusterReports reports)
    {
        var running = plan.Nodes.Where(node => node.IsIn && admitted.IsActive(node.Node))
            .Select(node => reports.Of(node.Node)).OfType<NodeReport>().ToList();
        return running.Count >= Healing.NodesMinOf(plan)
            && running.Exists(report => report.LevelMax <= admitted.Level || report.LevelMax == FeatureLevel.Floor);
    }
}
