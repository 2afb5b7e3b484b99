using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>The reports of the nodes that have responded. Each was made at a different moment.</summary>
public sealed class ClusterReports
{
    private readonly SortedDictionary<GroupId, GroupLeader> _leaders = [];
    private readonly Dictionary<NodeId, NodeReport> _byNode;

    /// <summary>Takes at most one report for each node, in any order.</summary>
    public ClusterReports(IEnumerable<NodeReport> reports)
    {
        All = [.. reports.OrderBy(static report => report.Node)];
        _byNode = All.ToDictionary(static report => report.Node);
        foreach (var report in All)
        {
            foreach (var replica in report.Replicas)
            {
                if (replica.IsLeader && (LeaderOf(replica.Group) is not { } known || replica.Term > known.Report.Term))
                {
                    _leaders[replica.Group] = new GroupLeader(report.Node, replica);
                }
            }
        }
    }

    /// <summary>The reports, ordered by node.</summary>
    public IReadOnlyList<NodeReport> All { get; }

    /// <summary>The reported leaders, ordered by group.</summary>
    public IReadOnlyCollection<GroupLeader> Leaders => _leaders.Values;

    /// <summary>Returns a node's report; null if it is missing.</summary>
    public NodeReport? Of(NodeId node) => _byNode.GetValueOrDefault(node);

    /// <summary>Returns whether either of two nodes reports the link between them as broken.</summary>
    public bool IsCut(NodeId one, NodeId other) =>
        Of(one)?.CutFrom.Contains(other) == true || Of(other)?.CutFrom.Contains(one) == true;

    /// <summary>Returns a group's leader, or the one of the newer term if two were reported; null if none was.
    /// </summary>
    public GroupLeader? LeaderOf(GroupId group) => _leaders.GetValueOrDefault(group);
}

/// <summary>The node that leads a group, and the report of its replica.</summary>
public sealed record GroupLeader(NodeId Node, ReplicaReport Report);
