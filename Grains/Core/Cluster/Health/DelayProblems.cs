using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Finds the faults that delay jobs although every group has its leader and its copies.</summary>
internal static class DelayProblems
{
    private const int LatenessMsMax = 5_000;
    private const int LinksNamedMax = 10;

    public static IEnumerable<HealthProblem> Find(List<KeeperNode> nodes, ClusterReports reports)
    {
        var links = (
            from one in nodes
            from other in nodes
            where one.Node.Value < other.Node.Value && reports.IsCut(one.Node, other.Node)
            select $"{one.Name} and {other.Name}").Take(LinksNamedMax).ToList();
        if (links.Count > 0)
        {
            yield return new("links_down", $"These running nodes cannot reach each other: {string.Join("; ", links)}.");
        }

        var slow = (
            from node in nodes
            let report = reports.Of(node.Node)
            where report is { IsDiskSlow: true }
            select node.Name + SuffixOf(report.SlowDisks)).ToList();
        if (slow.Count > 0)
        {
            yield return new("disk_slow", $"The disks of these nodes are slow: {string.Join(", ", slow)}.");
        }

        if (NamesOf(static report => report.LatenessMs > LatenessMsMax) is { Length: > 0 } late)
        {
            yield return new("jobs_late", $"Due jobs have waited over {LatenessMsMax / 1_000} s for: {late}.");
        }

        string NamesOf(Predicate<NodeReport> isNamed) => string.Join(", ", nodes
            .Where(node => reports.Of(node.Node) is { } report && isNamed(report))
            .Select(static node => node.Name));
    }

    /// <summary>An older node does not report which of its disks is slow.</summary>
    private static string SuffixOf(DiskKinds disks) => disks switch
    {
        DiskKinds.Log => " (log disk)",
        DiskKinds.Data => " (data disk)",
        DiskKinds.Log | DiskKinds.Data => " (log and data disk)",
        _ => "",
    };
}
