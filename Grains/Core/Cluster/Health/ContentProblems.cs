using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Finds groups whose replicas differ without a majority for one content. No node can repair them.</summary>
public static class ContentProblems
{
    public const string Code = "replicas_differ";

    internal static IEnumerable<HealthProblem> Find(List<KeeperNode> nodes, ClusterReports reports)
    {
        var reporting = nodes.FindAll(node => reports.Of(node.Node) is { Disputed.Count: > 0 });
        if (reporting.Count > 0)
        {
            var groups = reporting.SelectMany(node => reports.Of(node.Node)!.Disputed).Distinct().ToList();
            var first = groups.MinBy(static group => group.Value);
            var name = first.IsSystem ? "the system group" : $"vnode {first.VNode.Value}";
            var others = groups.Count > 1 ? $" and of {groups.Count - 1} more vnodes" : "";
            yield return new(
                Code,
                $"The replicas of {name}{others} differ on {string.Join(", ", reporting.Select(node => node.Name))}. "
                    + "No majority shows which is right, so none is replaced. Start any missing node, or see "
                    + "docs/stored-data.md.");
        }
    }
}
