using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Names the nodes whose own backups fail or are too old.</summary>
public static class BackupProblems
{
    public const string Code = "backups";

    /// <summary>Returns the sentence for a <see cref="NodeReport.BackupProblem"/>; empty if there is none.</summary>
    public static string SentenceOf(string nodes, string problem) => problem is "" ? "" : $"On {nodes}, {problem}.";

    internal static IEnumerable<HealthProblem> Find(List<KeeperNode> nodes, ClusterReports reports)
    {
        var sentences = (
            from node in nodes
            let problem = reports.Of(node.Node)?.BackupProblem
            where problem is { Length: > 0 }
            group node.Name by problem into names
            select SentenceOf(string.Join(", ", names), names.Key)).ToList();
        if (sentences.Count > 0)
        {
            yield return new(Code, string.Join(' ', sentences));
        }
    }
}
