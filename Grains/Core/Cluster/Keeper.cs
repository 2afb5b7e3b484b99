using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Compares the nodes' reports with the plan, and decides which disks take part, which replicas and leaders
/// move, and which replicas are deleted. Runs in rounds on the leader of the system group.</summary>
/// <remarks>A report may be old when it arrives, and a missing report proves nothing. Two keepers may run briefly.
/// All of that is safe, because a node checks each step and each leftover against its current state.</remarks>
/// <param name="options">The limits of the reconciler.</param>
/// <param name="seed">Draws the ids of new replicas. It must differ at each start of the process.</param>
public sealed class Keeper(ReconcilerOptions options, ulong seed)
{
    /// <summary>The usual time between two rounds.</summary>
    public const int CalmPauseMs = 500;

    /// <summary>The longest time between two rounds while <see cref="MayRest"/> is true.</summary>
    public const int RestMsMax = 5_000;

    /// <summary>How long a round waits for a node's report. A report that arrives later is missing.</summary>
    public const int ReportWaitMs = 1_000;

    /// <summary>After an accepted order, this many rounds follow quickly. Forming a cluster takes many steps.</summary>
    private const int QuickRounds = 10;

    private const int QuickPauseMs = 50;
    private const int EmptyRoundsBeforeRest = 30;

    /// <summary>Lower serials are reserved for the replicas that form the cluster.</summary>
    private const uint FirstSerial = 1u << 20;

    private readonly Reconciler _reconciler = new(options);
    private readonly Healing _healing = new();
    private ClusterReports _previous = new([]);
    private SplitMix64 _serials = new(seed);
    private int _quickRoundsLeft;
    private long _emptyRounds;

    /// <summary>The time between this round and the next one.</summary>
    public int PauseMs => _quickRoundsLeft > 0 ? QuickPauseMs : CalmPauseMs;

    /// <summary>Whether many rounds in a row found all nodes fit to lead, and gave no order. The next round may then
    /// wait until a vnode stays awake, or a leader, the plan or the membership changes.</summary>
    public bool MayRest => _emptyRounds >= EmptyRoundsBeforeRest;

    /// <summary>Decides one round.</summary>
    /// <param name="plan">The intended state.</param>
    /// <param name="admitted">The system group's state on this node.</param>
    /// <param name="reports">Reports that were all requested after the previous round was decided.</param>
    /// <param name="now">This node's monotonic time.</param>
    public KeeperOrders Decide(KeeperPlan plan, AdmittedNodes admitted, ClusterReports reports, MonoMs now)
    {
        // Until a node's new disk is admitted, the old one may still be running, so its replicas are not lost.
        var trusted = new ClusterReports(reports.All.Where(admitted.KnowsDiskOf));
        var orders = new KeeperOrders();
        if (FirstStart.LevelOf(plan, admitted, reports) is { } level)
        {
            orders.FirstLevel = (level, admitted.NewestAdmission);
            admitted = admitted with { Level = level };
        }

        orders.Admissions.AddRange(AdmissionsOf(plan, admitted, reports));
        orders.Retirements.AddRange(Departures.ToRetire(plan, admitted, trusted));
        if (!plan.ExpectsNode)
        {
            var healed = _healing.Apply(plan, admitted, reports);
            orders.Steps.AddRange(StepsOf(ViewOf(healed, admitted, trusted), trusted, now));
        }

        orders.Leftovers.AddRange(LeftoversOf(trusted));
        orders.Replaced.AddRange(ReplacedOf(plan, trusted));
        var areAllFit = plan.Nodes.All(node => !node.IsIn || trusted.Of(node.Node) is { MayLead: true });
        _emptyRounds = areAllFit && orders.IsEmpty ? _emptyRounds + 1 : 0;
        _previous = trusted;
        _quickRoundsLeft = Math.Max(0, _quickRoundsLeft - 1);
        return orders;
    }

    /// <summary>Called when a step or an admission was accepted. More steps are likely to follow.</summary>
    public void OnAccepted() => _quickRoundsLeft = QuickRounds;

    /// <summary>Called when a step was refused or not answered, so that the next round decides again.</summary>
    public void OnRefused(in ReconcileStep step) => _reconciler.OnRefused(step.Group);

    private static IEnumerable<NodeAdmission> AdmissionsOf(
        KeeperPlan plan, AdmittedNodes admitted, ClusterReports reports)
    {
        foreach (var node in plan.Nodes)
        {
            if (reports.Of(node.Node) is { } report && (node.IsIn || LeadsVNode(report))
                && report.LevelMax >= admitted.Level
                && !(admitted.IsActive(node.Node) && admitted.KnowsDiskOf(report)))
            {
                var silentMs = admitted.Nodes.GetValueOrDefault(node.Node).SilentMs;
                yield return new NodeAdmission(node, report.Tag, report.LevelMax, silentMs);
            }
        }
    }

    /// <summary>A node that was retired in its absence may return and be elected. It must then trigger jobs.</summary>
    private static bool LeadsVNode(NodeReport report) =>
        report.Replicas.Any(static replica => replica.IsLeader && !replica.Group.IsSystem);

    private static ClusterView ViewOf(KeeperPlan plan, AdmittedNodes admitted, ClusterReports reports)
    {
        var nodes = plan.Nodes.Where(static node => node.IsIn).Select(node =>
            admitted.IsActive(node.Node) && reports.Of(node.Node) is { } report
                ? StatusOf(report)
                : new NodeStatus(node.Node, IsAlive: false, MayLead: false));
        var leaders = reports.Leaders.Select(static leader => leader.Report).ToList();
        var lost = leaders.SelectMany(leader => leader.Members
            .Where(member => IsLost(member.Replica, reports.Of(member.Node)))
            .Select(member => new LostReplica(leader.Group, member.Replica)));
        return new ClusterView(plan.Target, [.. nodes], leaders.ConvertAll(StatusOf), lost.ToHashSet())
        {
            Zones = plan.ReadZones(),
        };
    }

    /// <summary>A member is lost only if its own node says so: the node has another disk, or has ended it.</summary>
    private static bool IsLost(ReplicaId member, NodeReport? home) =>
        home is not null && (!home.Owns(member) || home.Dead.Contains(member));

    private static NodeStatus StatusOf(NodeReport report) => new(report.Node, IsAlive: true, report.MayLead)
    {
        LacksRoutes = report.LacksRoutes,
        UnappliedEntries = report.UnappliedEntries,
        LatenessMs = report.LatenessMs,
    };

    private static GroupStatus StatusOf(ReplicaReport leader) =>
        new(leader.Group, leader.Replica, leader.ConfigurationIndex, leader.IsChangeable, leader.Members)
        {
            EntryCount = leader.CommitIndex.Value,
        };

    private IEnumerable<(NodeId Leader, ReconcileStep Step)> StepsOf(
        ClusterView view, ClusterReports reports, MonoMs now)
    {
        var steps = new List<ReconcileStep>();
        _reconciler.Advance(view, now, steps);
        foreach (var step in steps)
        {
            var leader = reports.LeaderOf(step.Group)!.Node;
            if (step.Kind != ReconcileKind.AddLearner)
            {
                yield return (leader, step);
            }
            else if (reports.Of(step.Node) is { } home)
            {
                yield return (leader, step with { Replica = DrawReplica(home) });
            }
            else
            {
                OnRefused(step);
            }
        }
    }

    /// <summary>Draws a replica id that a node's disk has never used.</summary>
    private ReplicaId DrawReplica(NodeReport home)
    {
        while (true)
        {
            var drawn = home.Replica((uint)_serials.Between(FirstSerial, uint.MaxValue));
            if (!home.Dead.Contains(drawn) && home.Replicas.All(replica => replica.Replica != drawn))
            {
                return drawn;
            }
        }
    }

    /// <summary>Finds the replicas that are no longer members of their groups. Their rows will be deleted.</summary>
    /// <remarks>Comparing two reports of the same round looks sufficient, but is not. The leader reports, then adds a
    /// learner, and then the learner's node reports a replica that the leader's report lacks. So the replica must be in
    /// a report of the previous round, which is certainly older than the leader's.</remarks>
    private IEnumerable<Leftover> LeftoversOf(ClusterReports reports)
    {
        foreach (var home in reports.All)
        {
            foreach (var replica in home.Replicas)
            {
                if (reports.LeaderOf(replica.Group)?.Report is not { } leader || !leader.Excludes(replica.Replica))
                {
                    continue;
                }

                var leftover = new Leftover(home.Node, replica.Group, replica.Replica, leader.Term, leader.CommitIndex);
                var existedBefore = _previous.Of(home.Node)?.Replicas.Any(old => old.Replica == replica.Replica);
                if (existedBefore == true && leftover.Covers(replica))
                {
                    yield return leftover;
                }
            }
        }
    }

    /// <summary>Finds old rows whose group has all its voters on other nodes. A node sees only a replacement on its own
    /// disk. As with leftovers, the rows must be older than the leader's report.</summary>
    private IEnumerable<(NodeId Node, GroupId Group)> ReplacedOf(KeeperPlan plan, ClusterReports reports) =>
        from home in _previous.All
        from kept in home.Kept
        let leader = reports.LeaderOf(kept)?.Report
        where leader is not null && leader.Excludes(home.Node)
            && leader.Members.Count(static member => member is { IsVoter: true, IsHeard: true }) >= plan.ReplicaTarget
        select (home.Node, kept);
}
