using TimeMachine.Core.Cluster;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Checks the keeper's orders against the true state of the nodes, which the keeper never sees.</summary>
internal sealed class KeeperChecker(World world, IReadOnlyList<SimNode> nodes, CommittedMembers committed)
{
    /// <summary>How long the keeper of a calm cluster may take to clean up after a change.</summary>
    private const long CleanUpUsMax = 30_000_000;

    /// <summary>Routes stay confirmed for some time after a node's last request, and clocks drift.</summary>
    private const long SilenceErrorUs = 4_000_000;

    private readonly Dictionary<RaftCore, Term> _firstStopTerms = [];
    private readonly Dictionary<NodeId, long> _confirmedUs = [];
    private readonly HashSet<NodeId> _onceAway = [];

    /// <summary>Notes when a node was last in contact with the leader of the system group.</summary>
    public void NoteConfirmed(SimNode node)
    {
        if (node.Core is { } core && core.Gate.IsConfirmed(node.Now))
        {
            _confirmedUs[core.Self] = world.NowUs;
        }
    }

    /// <summary>Called when a node makes a report for a round.</summary>
    public void OnRead(SimNode node, KeeperRound round)
    {
        committed.Observe(node);
        var core = node.Core!;
        foreach (var raft in core.Engine.Groups)
        {
            ProbeNewLeader(raft);
        }

        if (!node.IsStopping && !core.Engine.IsStorageFullOn(core.Self) && core.MayLead(node.Now))
        {
            round.Fit.Add(core.Self);
        }
    }

    /// <summary>Checks the orders of a round when they are decided.</summary>
    public void CheckOrders(KeeperOrders orders, KeeperRound round)
    {
        orders.Leftovers.ForEach(CheckNoMember);
        orders.Retirements.ForEach(node => CheckRetirement(node, round));
        orders.Replaced.ForEach(rows => CheckReplaced(rows.Node, rows.Group, round));
        foreach (var (_, step) in orders.Steps)
        {
            if (step.Kind == ReconcileKind.TransferLeadership && !round.Fit.Contains(step.Node))
            {
                world.Violate("unfit-leader", $"group {step.Group} is moved to node {step.Node}, which may not lead");
            }
            else if (step.Kind == ReconcileKind.Remove)
            {
                CheckRemoval(step, round);
            }
        }
    }

    /// <summary>Checks that a replica is no committed member, now or at the index of the proof, and that no current
    /// leader is adding it.</summary>
    public void CheckNoMember(Leftover leftover)
    {
        var isWanted = nodes.Any(node => node.Core?.Engine.Find(leftover.Group) is { Role: RaftRole.Leader } leader
            && leader.Term >= leftover.Term && leader.Configuration.TryGet(leftover.Replica, out _));
        Configuration?[] known =
            [committed.NewestOf(leftover.Group), committed.At(leftover.Group, leftover.CommitIndex)];
        if (isWanted || known.Any(members => members?.TryGet(leftover.Replica, out _) == true))
        {
            world.Violate("member-ended", $"replica {leftover.Replica} on node {leftover.Node} is ended, although it "
                + $"is a member of group {leftover.Group}");
        }
    }

    /// <summary>Checks a step that a leader has just accepted in the configuration at an index.</summary>
    public void CheckCarried(SimNode node, ReconcileStep step, LogIndex configurationIndex)
    {
        if (configurationIndex != step.ConfigurationIndex)
        {
            world.Violate("stale-step", $"{step} is carried out in the configuration at {configurationIndex}");
        }

        var raft = node.Core!.Engine.Find(step.Group)!;
        var heardCount = VotersOf(raft).Count(voter => raft.IsHeard(voter.Replica, node.Now));
        if (step.Kind == ReconcileKind.Promote && heardCount < raft.Configuration.Quorum)
        {
            world.Violate("step-without-quorum", $"after {step}, only {heardCount} voters respond");
        }
    }

    /// <summary>Notes the first term in which a stopping node can lead each group. It may gain a group and lose it
    /// again between two checks.</summary>
    public void NoteStopping(SimNode node)
    {
        foreach (var raft in node.Core!.Engine.Groups)
        {
            _firstStopTerms.TryAdd(raft, raft.Role == RaftRole.Follower ? new Term(raft.Term.Value + 1) : raft.Term);
        }
    }

    /// <summary>Checks that a stopping leader has chosen a responsive voter that is not far behind another. A voter
    /// with more entries may be passed over only if its node is less healthy, or leads far fewer groups than
    /// another's. A group that has come back may stay.</summary>
    public void CheckTaker(SimNode node, RaftCore raft)
    {
        if (raft.TransferTarget == ReplicaId.None && raft.Term > _firstStopTerms[raft])
        {
            return;
        }

        var fit = VotersOf(raft).Where(voter => voter.Replica != raft.Self && raft.IsHeard(voter.Replica, node.Now)
            && node.Core!.Clock.MayLead(voter.Node, node.Now)).Select(static voter => voter.Replica).ToList();
        var near = fit.FindAll(voter => fit.All(other => MatchOf(other) - MatchOf(voter) <= NextLeader.NearEntriesMax));
        var healthiest = near.FindAll(voter => near.All(other => HealthOf(other) <= HealthOf(voter)));
        var isBest = healthiest.Contains(raft.TransferTarget) && !IsCold(raft.TransferTarget)
            && healthiest.All(voter => MatchOf(voter) <= MatchOf(raft.TransferTarget) || IsCold(voter));
        if (!isBest && (fit.Count > 0 || raft.TransferTarget != ReplicaId.None))
        {
            world.Violate("handover-target", $"node {node.Host.Address} stops, and hands group {raft.Group} to "
                + $"{raft.TransferTarget}; the responsive voters are {string.Join(' ', fit)}");
        }

        long MatchOf(ReplicaId replica) => raft.TryGetProgress(replica, out var match, out _) ? match.Value : -1;

        NodeId NodeOf(ReplicaId replica) => VotersOf(raft).First(voter => voter.Replica == replica).Node;

        int HealthOf(ReplicaId replica)
        {
            if (node.Core!.Engine.IsStorageFullOn(NodeOf(replica)))
            {
                return 0;
            }

            var isCaughtUp = raft.CommitIndex.Value - MatchOf(replica) <= NextLeader.NearEntriesMax;
            return isCaughtUp && node.Core.Engine.Peers.TakesLeaders(NodeOf(replica), node.Now) ? 2 : 1;
        }

        bool IsCold(ReplicaId replica) =>
            healthiest.Exists(other => LedBy(other) > NextLeader.WarmFactor * LedBy(replica));

        int LedBy(ReplicaId replica) => node.Core!.Engine.Groups.Count(group =>
            group.Configuration.TryGet(group.Leader, out var leader) && leader.Node == NodeOf(replica));
    }

    /// <summary>Checks, some time after the faults, that no replica and no node stays behind after it has left.
    /// </summary>
    public void CheckCleanedUp(KeeperPlan plan, SimNode? systemLeader)
    {
        var sinceUs = world.NowUs - CleanUpUsMax;
        var admitted = systemLeader?.Core!.SystemMachine!.Nodes;
        foreach (var (node, _, isIn, _) in plan.Nodes)
        {
            var hasLeft = GroupsOf(plan).All(group => IsAbsentSince(group, node, sinceUs));
            if (!isIn && hasLeft && admitted is not null && admitted.TryGet(node, out var record) && !record.IsRetired)
            {
                world.Violate("not-retired", $"node {node} has left all groups, and is not retired");
            }

            var replicas = isIn ? nodes[node.Value - 1].Core?.Engine.Groups : null;
            if (replicas?.FirstOrDefault(raft => IsAbsentSince(raft.Group, node, sinceUs)) is { } leftover)
            {
                world.Violate("leftover-kept", $"node {node} has left group {leftover.Group}, and keeps its replica");
            }
        }
    }

    private static IEnumerable<GroupId> GroupsOf(KeeperPlan plan) =>
        Enumerable.Range(0, plan.Target.VNodeCount + 1).Select(static number => new GroupId(number));

    private static IEnumerable<Member> VotersOf(RaftCore raft) =>
        raft.Configuration.Members.ToArray().Where(static member => member.Kind == MemberKind.Voter);

    private bool IsAbsentSince(GroupId group, NodeId node, long sinceUs) =>
        committed.Since(group, sinceUs).All(members => !CommittedMembers.Includes(members, node));

    private void CheckRetirement(KeeperNode node, KeeperRound round)
    {
        var silentUs = world.NowUs - _confirmedUs.GetValueOrDefault(node.Node);
        if (silentUs + SilenceErrorUs >= round.Plan.HealAfterMs * 1_000)
        {
            world.Count(KeeperCounters.Away, node.IsIn ? 1 : 0);
            _onceAway.Add(node.Node);
        }
        else if (node.IsIn)
        {
            world.Violate("retired-early", $"node {node.Node} counts as away after {silentUs / 1_000} ms");
        }
        else
        {
            CheckLeft(node.Node, round);
        }
    }

    private void CheckLeft(NodeId node, KeeperRound round)
    {
        foreach (var group in GroupsOf(round.Plan))
        {
            // A member without a replica cannot lead.
            var holder = nodes[node.Value - 1];
            var mayLead = holder.Core is null || holder.Core.Engine.Find(group) is not null;
            if (mayLead
                && committed.Since(group, round.SinceUs).All(members => CommittedMembers.Includes(members, node)))
            {
                world.Violate("member-retired", $"node {node} is retired, although it is a member of group {group}");
            }
        }
    }

    private void CheckReplaced(NodeId node, GroupId group, KeeperRound round)
    {
        if (!committed.Since(group, round.SinceUs).Any(members =>
            !CommittedMembers.Includes(members, node) && members.VoterCount >= round.Plan.ReplicaTarget))
        {
            world.Violate("deleted-before-replaced", $"node {node} deletes its old rows of group {group}, which is "
                + "not complete on other nodes");
        }
    }

    /// <summary>A voter that the plan wants is removed only if a fault has struck its disks, or it was away.
    /// </summary>
    private void CheckRemoval(ReconcileStep step, KeeperRound round)
    {
        var isPlanned = !step.Group.IsSystem && round.Plan.Target.IsReplica(step.Group.VNode, step.Node);
        if (isPlanned && !_onceAway.Contains(step.Node) && !nodes[step.Node.Value - 1].HasDiskFaults
            && !nodes[step.Node.Value - 1].Cold.WasDamaged(step.Group)
            && committed.Since(step.Group, round.SinceUs).All(members => members.IsVoter(step.Replica)))
        {
            world.Violate("removed-without-cause", $"{step} removes a planned voter whose disks had no fault");
        }
    }

    /// <summary>A leader must refuse changes until it has committed an entry of its term. The keeper's own steps rarely
    /// arrive so early.</summary>
    private void ProbeNewLeader(RaftCore raft)
    {
        var change = new ConfigurationChange(ConfigurationChangeKind.AddLearner, new(1), new(nodes.Count + 1));
        if (raft is { Role: RaftRole.Leader, HasCommittedInTerm: false }
            && raft.ProposeConfiguration(change, out _) == ProposeStatus.Accepted)
        {
            world.Violate("membership", $"the leader of group {raft.Group} accepts a change before its first commit");
        }
    }
}
