using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Names the replicas whose rows are damaged or missing.</summary>
internal static class DamageProblems
{
    private const int NamesMax = 8;

    public static IEnumerable<HealthProblem> Find(List<KeeperNode> nodes, ClusterReports reports)
    {
        var parts = (
            from node in nodes
            let groups = reports.Of(node.Node)?.Damaged
            where groups is { Count: > 0 }
            select $"{NamesOf(groups)} on {node.Name}").ToList();
        if (parts.Count > 0)
        {
            yield return new(
                "replicas_damaged",
                $"These replicas are damaged: {string.Join("; ", parts)}. {RemedyFor(nodes, reports)}");
        }
    }

    private static string RemedyFor(List<KeeperNode> nodes, ClusterReports reports)
    {
        const string Repair = "'tm node repair' for the node that has the damage: see docs/repair.md.";
        var intact = reports.All.SelectMany(
            static report => report.Replicas.Select(static replica => replica.Group).Except(report.Damaged));
        var lone = reports.All.SelectMany(static report => report.Damaged).Except(intact).ToList();
        if (lone.Count == 0)
        {
            return "An intact replica repairs them.";
        }

        return nodes.Exists(node => reports.Of(node.Node) is null)
            ? $"No running node has an intact replica of {NamesOf(lone)}. Start the other nodes. If that does not "
                + $"help, run {Repair}"
            : $"No intact replica of {NamesOf(lone)} is left. Run {Repair}";
    }

    private static string NamesOf(IReadOnlyList<GroupId> groups)
    {
        var names = groups.OrderBy(static group => group.Value).Take(NamesMax)
            .Select(static group => group.IsSystem ? "the system group" : $"vnode {group.VNode.Value}");
        var others = groups.Count > NamesMax ? $" and {groups.Count - NamesMax} more" : "";
        return string.Join(", ", names) + others;
    }
}
