using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Counts the copies of each group, according to the nodes' reports. A copy is a voter that responds to its
/// leader and has caught up, and whose own node reports it.</summary>
internal sealed class Copies(KeeperPlan plan, ClusterReports reports)
{
    /// <summary>A majority of fewer voters than this is all of them.</summary>
    public const int TolerantVotersMin = 3;

    /// <summary>A member counts as a copy only if it lags by at most this many entries.</summary>
    public static readonly long LagEntriesMax = new ReconcilerOptions().CaughtUpLagMax;

    private readonly int _nodeCount = plan.Nodes.Count(static node => node.IsIn);

    private readonly HashSet<ReplicaId> _open =
        [.. reports.All.SelectMany(static report => report.Replicas).Select(static replica => replica.Replica)];

    /// <summary>The system group, and then the vnodes in ascending order.</summary>
    public IEnumerable<GroupId> Groups =>
        Enumerable.Range(0, plan.Target.VNodeCount + 1).Select(static number => new GroupId(number));

    /// <summary>Returns how many voters a group needs with the nodes of the plan. The system group may get more.
    /// </summary>
    public int WantedOf(GroupId group) =>
        !group.IsSystem ? plan.Target.Replicas : _nodeCount < TolerantVotersMin ? 1 : TolerantVotersMin;

    /// <summary>Returns whether the plan gives a node a replica of a group.</summary>
    public bool IsPlanned(GroupId group, NodeId node) => group.IsSystem
        ? plan.Nodes.Any(planned => planned.Node == node && planned.IsIn)
        : plan.Target.IsReplica(group.VNode, node);

    public bool IsCopy(ReplicaStatus member) => member.IsVoter && IsCaughtUp(member);

    /// <summary>A leader still hears a member for a moment after its process has ended, so its node must agree.
    /// </summary>
    public bool IsCaughtUp(ReplicaStatus member) =>
        member.IsHeard && member.LagEntries <= LagEntriesMax && _open.Contains(member.Replica);

    /// <summary>Returns whether a group has committed all the voters that it should have, and none of them is known to
    /// be lost. A voter whose node does not respond counts, because its disk may be intact.</summary>
    public bool HasAllVoters(ReplicaReport leader)
    {
        var voters = leader.Members.Where(static member => member.IsVoter).ToList();
        return leader.IsSettled && voters.Count >= WantedOf(leader.Group)
            && voters.TrueForAll(voter => reports.Of(voter.Node) is null || _open.Contains(voter.Replica));
    }
}
