using System.Security.Cryptography;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Hosting;
using CoreView = TimeMachine.Core.Cluster.ClusterView;

namespace TimeMachine.Grains.Cluster;

/// <summary>Compares the nodes' reports with the plan, and decides which steps to request from which nodes. Runs on the
/// leader of the system group. Two nodes may run it for a moment, which is harmless.</summary>
internal sealed class ClusterKeeper(ReconcilerOptions options)
{
    /// <summary>Lower serials are reserved for the replicas that form the cluster.</summary>
    private const uint FirstSerial = 1u << 20;

    private readonly Reconciler _reconciler = new(options);

    /// <summary>Returns the reports of admitted disks. When a node has a new disk, its report does not count until the
    /// system group has admitted that disk.</summary>
    public static Dictionary<NodeId, NodeReport> AdmittedOf(
        IReadOnlyDictionary<NodeId, NodeReport> reports, AdmittedNodes admitted) =>
        reports.Where(pair => admitted.Contains(pair.Key, pair.Value.Tag))
            .ToDictionary(static pair => pair.Key, static pair => pair.Value);

    /// <summary>Returns steps towards the plan, each with the node that leads the group.</summary>
    public List<(NodeId Leader, GroupStep Step)> Reconcile(
        ClusterPlan plan, IReadOnlyDictionary<NodeId, NodeReport> reports, MonoMs now)
    {
        var leaders = LeadersOf(reports);
        var groups = new List<GroupStatus>();
        var lost = new HashSet<LostReplica>();
        foreach (var (_, report) in leaders.Values)
        {
            groups.Add(StatusOf(report));
            NoteLost(report, reports, lost);
        }

        var nodes = plan.Nodes.FindAll(node => node.IsIn).ConvertAll(node => StatusOf(node, reports));
        var steps = new List<ReconcileStep>();
        var view = new CoreView(PlanChange.MapOf(plan), nodes, groups, lost);
        _reconciler.Advance(view, now, steps);

        // A new replica's id is drawn for the disk that its node reports.
        steps.RemoveAll(step => step.Kind == ReconcileKind.AddLearner && !reports.ContainsKey(step.Node));
        return steps.ConvertAll(step => (leaders[step.Group].Node, StepOf(step, reports)));
    }

    /// <summary>Called when a step was not carried out, for example because the group has changed since the decision.
    /// </summary>
    public void OnRefused(GroupStep step) => _reconciler.OnRefused(new GroupId(step.Group));

    /// <summary>Returns replicas that are no longer members of their groups. Their nodes must end them.</summary>
    public static List<(NodeId Node, NamedReplica Replica)> LeftoversOf(
        IReadOnlyDictionary<NodeId, NodeReport> reports)
    {
        var leaders = LeadersOf(reports);
        var found = new List<(NodeId, NamedReplica)>();
        foreach (var (node, report) in reports)
        {
            foreach (var replica in report.Replicas)
            {
                if (leaders.TryGetValue(new GroupId(replica.Group), out var leader)
                    && IsLeftover(replica, leader.Replica))
                {
                    found.Add((node, new NamedReplica(replica.Group, replica.Replica)));
                }
            }
        }

        return found;
    }

    /// <summary>Returns commands for the system group that admit or retire nodes.</summary>
    public static List<SystemCommand> AdmissionsOf(
        ClusterPlan plan, IReadOnlyDictionary<NodeId, NodeReport> reports, AdmittedNodes? admitted)
    {
        var commands = new List<SystemCommand>();
        if (admitted is null)
        {
            return commands;
        }

        foreach (var planned in plan.Nodes)
        {
            var node = new NodeId(planned.Id);
            var isKnown = admitted.Nodes.TryGetValue(node, out var known);
            var report = reports.GetValueOrDefault(node);
            var isTooOld = report?.LevelMax < admitted.Level.Value;
            if (planned.IsIn && !isTooOld && report is not null && !admitted.Contains(node, report.Tag))
            {
                commands.Add(new SystemCommand
                {
                    Kind = SystemCommandKind.AdmitNode,
                    Name = planned.Name,
                    Node = node,
                    Incarnation = report.Tag,
                    SilentMs = known.SilentMs,
                    Level = new FeatureLevel((ushort)report.LevelMax),
                });
            }
            else if (!planned.IsIn && isKnown && !IsMemberAnywhere(node, reports))
            {
                commands.Add(new SystemCommand { Kind = SystemCommandKind.RetireNode, Name = planned.Name });
            }
        }

        return commands;
    }

    /// <summary>Returns the nodes that keep the cluster below the highest feature level that any node reads: nodes with
    /// an older version, and nodes that are down. Also returns the cluster's current level.</summary>
    public static List<string> HoldersOfLevel(
        ClusterPlan plan, IReadOnlyDictionary<NodeId, NodeReport> reports, out int level)
    {
        level = reports.Values.Select(static report => report.Level).DefaultIfEmpty(plan.Level).Max();
        var wanted = reports.Values.Select(static report => report.LevelMax).DefaultIfEmpty(level).Max();
        if (wanted <= level)
        {
            return [];
        }

        return plan.Nodes
            .FindAll(node => reports.TryGetValue(new NodeId(node.Id), out var report)
                ? report.LevelMax < wanted && (node.IsIn || report.Replicas.Count > 0)
                : node.IsIn)
            .ConvertAll(static node => node.Name);
    }

    /// <summary>Returns each group's leader that is in contact with a quorum; if there are two, the one of the newer
    /// term.</summary>
    public static Dictionary<GroupId, (NodeId Node, ReplicaReport Replica)> LeadersOf(
        IReadOnlyDictionary<NodeId, NodeReport> reports)
    {
        var leaders = new Dictionary<GroupId, (NodeId Node, ReplicaReport Replica)>();
        foreach (var (node, report) in reports)
        {
            foreach (var replica in report.Replicas)
            {
                var group = new GroupId(replica.Group);
                var isNewer = !leaders.TryGetValue(group, out var known) || replica.Term > known.Replica.Term;
                if (replica.IsLeader && isNewer)
                {
                    leaders[group] = (node, replica);
                }
            }
        }

        return leaders;
    }

    /// <summary>Returns whether a replica is no longer a member. A configuration that only the replica knows does not
    /// count if the leader has committed another entry at its index.</summary>
    private static bool IsLeftover(ReplicaReport replica, ReplicaReport leader)
    {
        var isCommitted = leader.ConfigurationIndex <= leader.CommitIndex;
        var isOlder = replica.Term <= leader.Term && replica.ConfigurationIndex <= leader.CommitIndex;
        return isCommitted && isOlder && !leader.Members.Exists(member => member.Replica == replica.Replica);
    }

    private static bool IsMemberAnywhere(NodeId node, IReadOnlyDictionary<NodeId, NodeReport> reports) =>
        LeadersOf(reports).Values.Any(leader => leader.Replica.Members.Exists(member => member.Node == node.Value));

    private static GroupStatus StatusOf(ReplicaReport report) => new(
        new GroupId(report.Group),
        new ReplicaId(report.Replica),
        new LogIndex(report.ConfigurationIndex),
        report.IsChangeable,
        report.Members.ConvertAll(member => new ReplicaStatus(
            new ReplicaId(member.Replica),
            new NodeId(member.Node),
            member.IsVoter,
            member.IsHeard,
            member.LagEntries)))
    {
        EntryCount = report.CommitIndex,
    };

    private static NodeStatus StatusOf(PlannedNode planned, IReadOnlyDictionary<NodeId, NodeReport> reports)
    {
        var node = new NodeId(planned.Id);
        var report = reports.GetValueOrDefault(node);
        return new NodeStatus(node, report is not null, report?.MayLead ?? false);
    }

    /// <summary>Collects lost members: replicas of a previous disk, and replicas that their nodes have ended.</summary>
    private static void NoteLost(
        ReplicaReport leader, IReadOnlyDictionary<NodeId, NodeReport> reports, HashSet<LostReplica> lost)
    {
        foreach (var member in leader.Members)
        {
            if (!reports.TryGetValue(new NodeId(member.Node), out var report))
            {
                continue;
            }

            var isOfOtherDisk = (uint)(member.Replica >> 32) != report.Tag;
            if (isOfOtherDisk || report.Dead.Contains(member.Replica))
            {
                lost.Add(new LostReplica(new GroupId(leader.Group), new ReplicaId(member.Replica)));
            }
        }
    }

    private static GroupStep StepOf(in ReconcileStep step, IReadOnlyDictionary<NodeId, NodeReport> reports) => new()
    {
        Group = step.Group.Value,
        Kind = (byte)step.Kind,
        Replica = step.Kind == ReconcileKind.AddLearner
            ? DrawReplica(reports[step.Node]).Value
            : step.Replica.Value,
        Node = step.Node.Value,
        ConfigurationIndex = step.ConfigurationIndex.Value,
    };

    /// <summary>Draws a random replica id that the disk has never used.</summary>
    private static ReplicaId DrawReplica(NodeReport report)
    {
        var disk = new NodeIdentity(report.Tag, IsFormed: true);
        while (true)
        {
            var serial = BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint)));
            var drawn = disk.Replica(serial);
            var isUsed = report.Dead.Contains(drawn.Value)
                || report.Replicas.Exists(replica => replica.Replica == drawn.Value);
            if (serial >= FirstSerial && !isUsed)
            {
                return drawn;
            }
        }
    }
}
