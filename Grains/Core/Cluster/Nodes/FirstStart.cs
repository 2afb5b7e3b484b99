using System.Linq;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Cluster;

/// <summary>The first start of a cluster ends when its system group agrees on a feature level. Until then, the vnodes
/// accept no change, because it would have too few copies. The level never falls and every node knows it, so a cluster
/// that loses nodes later does not wait again.</summary>
public static class FirstStart
{
    private const int SystemVotersMin = 3;

    /// <summary>Returns what the cluster waits for, as a clause for the operator.</summary>
    public static string WaitOf(int expectedNodes, int plannedCount) => plannedCount < expectedNodes
        ? $"the new cluster has {plannedCount} of the {expectedNodes} nodes that Node:ExpectedNodes names"
        : "the new cluster does not have all replicas of its vnodes yet";

    /// <summary>Returns the level that ends the first start; null if it is over or must go on. A cluster that expects
    /// no other node gets its level before the first admission, so no node is ready without it.</summary>
    internal static FeatureLevel? LevelOf(KeeperPlan plan, AdmittedNodes admitted, ClusterReports reports)
    {
        if (admitted.Level > FeatureLevel.None)
        {
            return null;
        }

        var planned = plan.Nodes.Where(static node => node.IsIn).Select(node => reports.Of(node.Node)).ToList();
        var isOver = plan.ExpectedNodes > 1
            ? planned.Count >= plan.ExpectedNodes && !planned.Contains(null) && HasAllCopies(plan.Target, reports)
                && IsSpread(plan, reports)
            : admitted.Nodes.Count == 0;
        var level = planned.Min(static report => report?.LevelMax);
        return isOver ? level : null;
    }

    /// <summary>Returns false while one zone has an avoidable majority of a group's voters. That happens if the nodes
    /// of that zone have started first.</summary>
    private static bool IsSpread(KeeperPlan plan, ClusterReports reports)
    {
        var zones = plan.ReadZones();
        var canSpread = zones.WarningFor(plan.ListMembers(), plan.Target.Replicas).Length == 0;
        return !canSpread || !reports.Leaders.Any(leader => HasMajorityInZone(leader.Report));

        bool HasMajorityInZone(ReplicaReport group)
        {
            NodeId[] voters =
                [.. group.Members.Where(static member => member.IsVoter).Select(static member => member.Node)];
            return zones.HasLarger(voters, voters.Length / 2);
        }
    }

    private static bool HasAllCopies(ShardMap target, ClusterReports reports)
    {
        var systemVoters = ShardPlanner.ReplicasFor(target.Replicas, SystemVotersMin);
        var completeCount = reports.Leaders.Select(static leader => leader.Report).Count(group => group.IsSettled
            && group.Members.Count(static member => member.IsVoter)
                >= (group.Group.IsSystem ? systemVoters : target.Replicas));
        return completeCount == target.VNodeCount + 1;
    }
}
