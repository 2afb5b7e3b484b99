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
                $"These replicas are damaged: {string.Join("; ", parts)}. An intact replica repairs them. If there is "
                    + "none, recover the vnode and restore a backup: see docs/troubleshooting.md.");
        }
    }

    private static string NamesOf(IReadOnlyList<GroupId> groups)
    {
        var names = groups.OrderBy(static group => group.Value).Take(NamesMax)
            .Select(static group => group.IsSystem ? "the system group" : $"vnode {group.VNode.Value}");
        var others = groups.Count > NamesMax ? $" and {groups.Count - NamesMax} more" : "";
        return string.Join(", ", names) + others;
    }
}
