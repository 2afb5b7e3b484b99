using TimeMachine.Core.Cluster;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Cluster;

/// <summary>A cluster that is as planned until a test changes it, and the reports that its nodes would send. The first
/// voter that runs leads a group if a majority runs.</summary>
internal sealed class ReportedCluster
{
    public const int VNodeCount = 10;
    private readonly Dictionary<GroupId, List<ReplicaStatus>> _members = [];
    private readonly Dictionary<int, uint> _tags = [];

    public ReportedCluster(int nodeCount, int replicaTarget = 3)
    {
        Plan = PlanOf(nodeCount, replicaTarget, before: null);
        foreach (var group in Groups)
        {
            var nodes = group.IsSystem
                ? Plan.Nodes.Select(node => node.Node).ToArray()
                : Plan.Target.ReplicasOf(group.VNode).ToArray();
            _members[group] = [];
            var lastVoter = group.IsSystem ? (nodeCount - 1) | 1 : nodeCount;
            Array.ForEach(nodes, node => Add(group, node.Value, isVoter: node.Value <= lastVoter));
        }
    }

    public static IEnumerable<GroupId> Groups => Enumerable.Range(0, VNodeCount + 1).Select(id => new GroupId(id));

    public KeeperPlan Plan { get; private set; }

    public HashSet<int> Down { get; } = [];

    /// <summary>The groups whose leaders have not committed their newest configuration.</summary>
    public HashSet<GroupId> Unsettled { get; } = [];

    public ClusterReports Reports => new(Plan.Nodes.Where(node => !Down.Contains(node.Node.Value)).Select(ReportOf));

    public uint TagOf(int node) => _tags.GetValueOrDefault(node, (uint)node);

    public List<GroupId> PlannedOn(int node) =>
        [.. Groups.Where(group => group.IsSystem || Plan.Target.IsReplica(group.VNode, new NodeId(node)))];

    public HashSet<GroupId> VotingOn(int node) => [.. Groups.Where(group => _members[group].Exists(
        member => member.Node.Value == node && member.IsVoter && IsIntact(member)))];

    public void Replan(int nodeCount) => Plan = PlanOf(nodeCount, Plan.ReplicaTarget, Plan.Target);

    /// <summary>Gives each node the zone of its letter, and moves the vnodes accordingly.</summary>
    public void NameZones(string letters)
    {
        var nodes = Plan.Nodes.Select(node => node.Node).ToArray();
        Plan = Plan with { Nodes = [.. Plan.Nodes.Zip(letters, (node, letter) => node with { Zone = $"{letter}" })] };
        Plan = Plan with { Target = ShardPlanner.Plan(nodes, VNodeCount, Plan.ReplicaTarget, null, Plan.ReadZones()) };
        foreach (var group in Groups.Skip(1))
        {
            SetVoters(group, Plan.Target.ReplicasOf(group.VNode).ToArray().Select(node => node.Value));
        }
    }

    public void SetVoters(GroupId group, IEnumerable<int> nodes)
    {
        Lose(group);
        nodes.ToList().ForEach(node => Add(group, node));
    }

    public void ReplaceDisk(int node) => _tags[node] = TagOf(node) + 100;

    /// <summary>Gives a node a member, in place of the one that it had.</summary>
    public void Add(GroupId group, int node, bool isVoter = true, long lagEntries = 0)
    {
        Remove(group, node);
        var replica = new ReplicaId(((ulong)TagOf(node) << 32) | (uint)(group.Value + 1));
        _members[group].Add(new ReplicaStatus(replica, new NodeId(node), isVoter, IsHeard: true, lagEntries));
    }

    public void Remove(GroupId group, int node) => _members[group].RemoveAll(member => member.Node.Value == node);

    /// <summary>Destroys all replicas of a group.</summary>
    public void Lose(GroupId group) => _members[group].Clear();

    private static KeeperPlan PlanOf(int nodeCount, int replicaTarget, ShardMap? before)
    {
        var nodes = Enumerable.Range(1, nodeCount).Select(node => new NodeId(node)).ToArray();
        return new(
            ShardPlanner.Plan(nodes, VNodeCount, replicaTarget, before),
            replicaTarget,
            [.. nodes.Select(node => new KeeperNode(node, $"n{node.Value}", IsIn: true))]);
    }

    private NodeReport ReportOf(KeeperNode node) => new()
    {
        Node = node.Node,
        Tag = TagOf(node.Node.Value),
        Replicas =
        [
            .. from id in Groups
               from member in _members[id]
               where member.Node == node.Node && IsIntact(member)
               select ReportOf(id, member),
        ],
    };

    private ReplicaReport ReportOf(GroupId group, ReplicaStatus self)
    {
        var voters = _members[group].FindAll(member => member.IsVoter);
        var running = voters.FindAll(Runs);
        var isLeader = running.Count > voters.Count / 2 && running[0] == self;
        return new ReplicaReport
        {
            Group = group,
            Replica = self.Replica,
            IsLeader = isLeader,
            IsSettled = isLeader && !Unsettled.Contains(group),
            Members = isLeader ? _members[group].ConvertAll(member => member with { IsHeard = Runs(member) }) : [],
        };
    }

    private bool Runs(ReplicaStatus member) => IsIntact(member) && !Down.Contains(member.Node.Value);

    private bool IsIntact(ReplicaStatus member) => member.Replica.Value >> 32 == TagOf(member.Node.Value);
}
