using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Judges the reported certificates. Open connections outlive them, so nothing else shows a problem before
/// the next restart.</summary>
internal static class CertificateProblems
{
    public static IEnumerable<HealthProblem> Find(List<KeeperNode> nodes, ClusterReports reports)
    {
        var sentences = (
            from node in nodes
            let problem = reports.Of(node.Node)?.Certificate
            where problem is not null
            group node.Name by problem.Text into names
            select $"On {string.Join(", ", names)}, {names.Key}.").ToList();
        if (sentences.Count > 0)
        {
            yield return new("certificates", string.Join(' ', sentences));
        }
    }

    /// <summary>Returns why a running node could not return after a stop; null if it could, or need not.</summary>
    public static string? FindObstacle(NodeId node, KeeperPlan plan, ClusterReports reports)
    {
        if (reports.Of(node) is null || !plan.Nodes.Any(planned => planned.Node == node && planned.IsIn))
        {
            return null;
        }

        return (
            from other in plan.Nodes
            let problem = reports.Of(other.Node)?.Certificate
            where problem is not null
            where problem.Harm >= (other.Node == node ? CertificateHarm.NoStart : CertificateHarm.NoConnection)
            select $"on {other.Name}, {problem.Text}").FirstOrDefault();
    }
}
