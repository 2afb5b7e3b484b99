using System.Linq;
using TimeMachine.Core.Peers;

namespace TimeMachine.Core.Cluster;

/// <summary>Chooses the next step for one group. The first rule that applies decides, and each rule brings the group
/// closer to its target, so the rounds terminate.</summary>
/// <remarks>The order is: remove lost replicas, add missing ones, promote, and only then remove surplus ones. Every
/// removal of a voter must pass <see cref="KeepsLiveQuorum"/>. Promotions are timed so that an even number of voters
/// lasts only briefly, because it tolerates no more failures than the odd number below it.</remarks>
internal sealed class GroupPlan(ClusterView view, GroupStatus group, TargetNodes target, ReconcilerOptions options)
{
    /// <summary>Returns the next step, or null if none is needed or safe now. <paramref name="canCatchUp"/> returns
    /// whether one more learner may catch up on a node.</summary>
    public ReconcileStep? Next(Predicate<NodeId> canCatchUp)
    {
        if (group.Leader == ReplicaId.None || !group.IsChangeable)
        {
            return null;
        }

        return RemoveLost() ?? AddMissing(canCatchUp) ?? PromoteReady() ?? RemoveSurplus();
    }

    /// <summary>Returns a transfer to the plan's preferred leader, or null.</summary>
    public ReconcileStep? Balance()
    {
        if (group.Leader == ReplicaId.None || !group.IsChangeable || target.PreferredLeader == NodeId.None)
        {
            return null;
        }

        return TransferTo(replica => replica.Node == target.PreferredLeader);
    }

    private ReconcileStep? RemoveLost()
    {
        foreach (var replica in group.Replicas)
        {
            if (IsLost(replica) && CanRemove(replica))
            {
                return Step(ReconcileKind.Remove, replica);
            }
        }

        return null;
    }

    private ReconcileStep? AddMissing(Predicate<NodeId> canCatchUp)
    {
        foreach (var node in view.Nodes)
        {
            var isWanted = target.IsVoter(node.Node) || target.IsLearner(node.Node);
            if (isWanted && node.IsAlive && !Holds(node.Node) && HasRoutes(node.Node) && canCatchUp(node.Node))
            {
                return AddLearner(node.Node);
            }
        }

        return group.Group.IsSystem ? AddLeaving(canCatchUp) : null;
    }

    // A leaving node that was offline may have lost its replica of the system group while it still has vnodes.
    private ReconcileStep? AddLeaving(Predicate<NodeId> canCatchUp)
    {
        foreach (var replica in view.Groups.SelectMany(static other => other.Replicas))
        {
            if (!Holds(replica.Node) && NeedsRoutes(replica.Node) && canCatchUp(replica.Node))
            {
                return AddLearner(replica.Node);
            }
        }

        return null;
    }

    private ReconcileStep? PromoteReady()
    {
        var ready = Find(replica => IsReady(replica) && !WaitsForOtherZone(replica));
        if (ready is null)
        {
            return null;
        }

        var voterCount = Count(replica => replica.IsVoter);
        var makesOdd = voterCount % 2 == 0;
        var isFollowedSoon = Count(IsReady) > 1 || Count(IsSurplusVoter) > 0;
        var isLastOne = voterCount + 1 == target.VoterCount;
        return makesOdd || isFollowedSoon || isLastOne ? Step(ReconcileKind.Promote, ready.Value) : null;
    }

    // A learner that would give its zone a majority lets a live learner of a less crowded zone go first.
    private bool WaitsForOtherZone(ReplicaStatus learner) =>
        VotersInZoneOf(learner) + 1 > (Count(static replica => replica.IsVoter) + 1) / 2
        && Count(other => !other.IsVoter && target.IsVoter(other.Node) && !HasVoter(other.Node) && IsLive(other)
            && VotersInZoneOf(other) < VotersInZoneOf(learner)) > 0;

    // Remove dead voters first: without them, the group tolerates one more failure while the others are removed.
    private ReconcileStep? RemoveSurplus()
    {
        var surplus = Find(replica => !replica.IsVoter && !IsWantedLearner(replica) && !NeedsRoutes(replica.Node))
            ?? Find(replica => IsSurplusVoter(replica) && !IsLive(replica) && !NeedsRoutes(replica.Node))
            ?? Find(replica => IsNextToLeave(replica) && replica.Replica != group.Leader)
            ?? Find(IsNextToLeave);
        if (surplus is not { } leaver || (leaver.IsVoter && !IsReplaced(leaver)))
        {
            return null;
        }

        if (leaver.Replica == group.Leader)
        {
            return TransferTo(replica => replica.Node == target.PreferredLeader) ?? TransferTo(IsTargetVoter);
        }

        return CanRemove(leaver) ? Step(ReconcileKind.Remove, leaver) : null;
    }

    // Voters leave the fullest zone first. Otherwise it could hold a majority until the move is complete.
    private bool IsNextToLeave(ReplicaStatus voter) => MayLeave(voter)
        && Count(other => MayLeave(other) && VotersInZoneOf(other) > VotersInZoneOf(voter)) == 0;

    private bool MayLeave(ReplicaStatus voter) => IsSurplusVoter(voter) && !NeedsRoutes(voter.Node);

    private int VotersInZoneOf(ReplicaStatus member) =>
        Count(other => other.IsVoter && view.Zones.AreShared(other.Node, member.Node));

    // A voter stays until the group has as many other voters as the target requires. Otherwise a node that is down
    // briefly would cost its groups a voter, and the next disk failure could destroy a group. If the leaving voter may
    // still respond, only live voters count as its replacements.
    private bool IsReplaced(ReplicaStatus leaver)
    {
        var isSilent = !leaver.IsHeard && !IsAlive(leaver.Node);
        var others = Count(replica =>
            replica.IsVoter && replica.Replica != leaver.Replica && (isSilent || IsLive(replica)));
        return others >= target.VoterCount;
    }

    private ReconcileStep? TransferTo(Predicate<ReplicaStatus> isWanted)
    {
        var leader = Find(replica => replica.Replica == group.Leader);
        if (leader is not null && isWanted(leader.Value))
        {
            return null;
        }

        var candidates = group.Replicas.Where(replica => isWanted(replica) && replica.IsVoter && IsCaughtUp(replica))
            .Select(replica => new Candidate(replica.Replica, StandingOf(replica.Node), replica.LagEntries));
        var nextLeader = NextLeader.Choose(group.Group, candidates, required: Standing.Reluctant);
        var taker = Find(replica => replica.Replica == nextLeader);
        return taker is null ? null : Step(ReconcileKind.TransferLeadership, taker.Value);
    }

    private bool CanRemove(ReplicaStatus leaver) =>
        leaver.Replica != group.Leader && (!leaver.IsVoter || KeepsLiveQuorum(leaver));

    /// <summary>Returns whether a majority of the remaining voters is alive and has its data.</summary>
    private bool KeepsLiveQuorum(ReplicaStatus leaver)
    {
        var remaining = Count(replica => replica.IsVoter && replica.Replica != leaver.Replica);
        var live = Count(replica => replica.IsVoter && replica.Replica != leaver.Replica && IsLive(replica));
        return live >= (remaining / 2) + 1;
    }

    private bool IsReady(ReplicaStatus replica) =>
        !replica.IsVoter && target.IsVoter(replica.Node) && !HasVoter(replica.Node) && IsCaughtUp(replica);

    private bool IsCaughtUp(ReplicaStatus replica) => IsLive(replica) && replica.LagEntries <= options.CaughtUpLagMax;

    private bool IsLive(ReplicaStatus replica) => replica.IsHeard && !IsLost(replica);

    private bool IsLost(ReplicaStatus replica) => view.Lost.Contains(new LostReplica(group.Group, replica.Replica));

    private bool IsTargetVoter(ReplicaStatus replica) => replica.IsVoter && target.IsVoter(replica.Node);

    private bool IsSurplusVoter(ReplicaStatus replica) => replica.IsVoter && !target.IsVoter(replica.Node);

    // A node without a replica of the system group has no routes: as a vnode's leader it could accept no new job.
    private bool HasRoutes(NodeId node) => group.Group.IsSystem || view.Groups.Any(other =>
        other.Group.IsSystem && other.Replicas.Any(replica =>
            replica.Node == node && !view.Lost.Contains(new LostReplica(other.Group, replica.Replica))));

    // A leaving node still triggers the jobs of the vnodes that it leads, and needs the system group's routes for that.
    // It may lead any vnode that has no report. A node that no leader can reach triggers nothing.
    private bool NeedsRoutes(NodeId node) => group.Group.IsSystem
        && !view.Nodes.Any(status => status.Node == node)
        && view.Groups.Any(other => other.Replicas.Any(replica => replica.Node == node && replica.IsHeard))
        && (view.Groups.Count(static other => !other.Group.IsSystem) < view.Target.VNodeCount
            || view.Groups.Any(other => !other.Group.IsSystem && other.Replicas.Any(replica => replica.Node == node)));

    // A learner on a node that already has a member is left over from a step that was decided twice.
    private bool IsWantedLearner(ReplicaStatus replica) =>
        (target.IsVoter(replica.Node) || target.IsLearner(replica.Node))
        && !group.Replicas.Any(other => other.Node == replica.Node && IsBefore(other, replica));

    private static bool IsBefore(ReplicaStatus other, ReplicaStatus replica) =>
        other.IsVoter || (other.Replica != replica.Replica && other.Replica < replica.Replica);

    private bool Holds(NodeId node) => Count(replica => replica.Node == node) > 0;

    private bool HasVoter(NodeId node) => Count(replica => replica.Node == node && replica.IsVoter) > 0;

    private Standing StandingOf(NodeId node) =>
        view.Nodes.Any(status => status.Node == node && status.IsAlive && status.MayLead)
            ? Standing.Fit
            : Standing.Unable;

    private bool IsAlive(NodeId node) => view.Nodes.Any(status => status.Node == node && status.IsAlive);

    private int Count(Predicate<ReplicaStatus> isCounted)
    {
        var count = 0;
        foreach (var replica in group.Replicas)
        {
            count += isCounted(replica) ? 1 : 0;
        }

        return count;
    }

    private ReplicaStatus? Find(Predicate<ReplicaStatus> isIt)
    {
        foreach (var replica in group.Replicas)
        {
            if (isIt(replica))
            {
                return replica;
            }
        }

        return null;
    }

    private ReconcileStep AddLearner(NodeId node) =>
        new(group.Group, ReconcileKind.AddLearner, ReplicaId.None, node, group.ConfigurationIndex);

    private ReconcileStep Step(ReconcileKind kind, ReplicaStatus replica) =>
        new(group.Group, kind, replica.Replica, replica.Node, group.ConfigurationIndex);
}
