using System.Net;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Health;

/// <summary>Finds nodes that share a machine but no zone. Placement assumes that they fail independently.</summary>
internal static class SharedMachines
{
    /// <summary>Returns the warning for the first such machine. It is empty if there is none, or if the whole cluster
    /// is on one machine.</summary>
    /// <param name="plan">The plan, which has the zone of each node.</param>
    /// <param name="running">The running nodes, each with the address that the other nodes use.</param>
    public static string WarningFor(ClusterPlan plan, IEnumerable<(string Name, IPAddress Address)> running)
    {
        var machines = (
            from node in plan.Nodes
            join silo in running.Distinct() on node.Name equals silo.Name
            where node.IsIn && !IPAddress.IsLoopback(silo.Address)
            group node by silo.Address into nodes
            select nodes.ToList()).ToList();
        if (machines.Count < 2 || machines.Find(LacksCommonZone) is not { } shared)
        {
            return "";
        }

        return $"The nodes {string.Join(", ", shared.Select(static node => node.Name))} share a machine but no zone, "
            + "so it may hold several replicas of a vnode. Give them the same Node:Zone.";
    }

    private static bool LacksCommonZone(List<PlannedNode> nodes) =>
        nodes.Count > 1 && nodes.Exists(node => node.Zone is null || node.Zone != nodes[0].Zone);
}
