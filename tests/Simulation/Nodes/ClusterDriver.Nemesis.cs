using TimeMachine.Core.Loop;
using TimeMachine.Core.Raft;

namespace TimeMachine.Simulation.Nodes;

/// <content>The driver's interface to the nemesis.</content>
public sealed partial class ClusterDriver
{
    /// <summary>After a missing log returns, the keeper may still remove its replicas for this long. If another disk
    /// failed in that time, a group could lose its majority.</summary>
    private const long RemovalUsMax = 10_000_000;

    /// <summary>Whether all faults are over.</summary>
    public bool IsCalm { get; private set; }

    /// <summary>Called once when the faults are over.</summary>
    public Action? FaultsOver { get; set; }

    /// <inheritdoc/>
    public int LeaderNode()
    {
        var leading = _nodes.Where(node => node.Core is not null && LedBy(node).Any()).ToList();
        return leading.Count == 0 ? 0 : _run.World.Draws.Faults.Pick(leading).Host.Address;
    }

    /// <inheritdoc/>
    public bool CanLoseDisk(int node, bool isLeaving = false) =>
        _plan.Groups.All(group => TryGetSettled(group, out var settled)
            && WholeWithout(group, settled, node) is var whole && whole >= QuorumWith(settled, node)
            && (!MayShrink(group, settled, _plan.Nodes.Count - (isLeaving ? 1 : 0))
                || whole - 1 >= ((settled.VoterCount - 1) / 2) + 1));

    /// <inheritdoc/>
    public bool HasSingleVoter() => _plan.Groups.Any(group => _committed.NewestOf(group) is { VoterCount: 1 });

    /// <inheritdoc/>
    public long LogEpochNoted(int node) => _nodes[node - 1].LogEpochNoted;

    /// <inheritdoc/>
    public bool CanLoseClock(int node) => _plan.Groups.All(group =>
    {
        if (_committed.NewestOf(group) is not { } known)
        {
            return false;
        }

        var voters = Voters(known).ToList();
        var bad = voters.Count(voter => voter.Node.Value == node
            || _nodes[voter.Node.Value - 1] is { IsDueClockBad: true } or { Host.Clock.IsBad: true });

        // With too few voters, the next membership change may leave only the node with the bad clock.
        return voters.Count >= _run.Swarm.ReplicaCount && bad <= (voters.Count - 1) / 2;
    });

    /// <inheritdoc/>
    public bool TryTransfer() => BeginTransfer().To > 0;

    /// <inheritdoc/>
    public (int From, int To) BeginTransfer()
    {
        var led = _plan.Groups.Where(group => LeaderOf(group) is not null).ToList();
        if (led.Count == 0)
        {
            return default;
        }

        var group = _run.World.Draws.Faults.Pick(led);
        var leader = LeaderOf(group)!;
        return (leader.Host.Address, TransferAway(leader, group));
    }

    /// <inheritdoc/>
    public void BeginPlannedStop(int node) => HandOverAll(_nodes[node - 1]);

    /// <inheritdoc/>
    public bool IsReadyToStop(int node)
    {
        var stopping = _nodes[node - 1];
        HandOverAll(stopping);
        return stopping.Core is null || (PlannedStop.CountLeft(stopping.Loop!) == 0 && stopping.TryReturnShares());
    }

    /// <inheritdoc/>
    public void Join(int node) => _plan.Add(new NodeId(node));

    /// <inheritdoc/>
    public void Leave(int node) => _plan.Remove(new NodeId(node));

    /// <inheritdoc/>
    public bool HasLeft(int node) => _plan.Groups.All(group =>
        _committed.NewestOf(group) is { } known && !CommittedMembers.Includes(known, new NodeId(node)));

    /// <inheritdoc/>
    public void OnFaultsOver()
    {
        IsCalm = true;
        FaultsOver?.Invoke();
    }

    private IEnumerable<GroupId> LedBy(SimNode node) =>
        _plan.Groups.Where(group => node.Core?.Engine.Find(group)?.Role == RaftRole.Leader);

    private void HandOverAll(SimNode node)
    {
        if (node.Core is not { } core)
        {
            return;
        }

        var led = LedBy(node).Where(group => !core.IsHandingOver(group)).ToList();
        _checker.NoteStopping(node);
        node.BeginHandovers();
        led.ForEach(group => _checker.CheckTaker(node, core.Engine.Find(group)!));
        node.Turn();
    }

    /// <summary>A fault: hands a group to any running voter, however far behind it is.</summary>
    /// <returns>The node that should lead next; 0 if there is none.</returns>
    private int TransferAway(SimNode node, GroupId group)
    {
        var raft = node.Core!.Engine.Find(group)!;
        var targets = Voters(raft.Configuration)
            .Where(voter => voter.Replica != raft.Self && _nodes[voter.Node.Value - 1].Core is not null
                && !_nodes[voter.Node.Value - 1].IsStopping)
            .ToList();
        if (targets.Count == 0)
        {
            return 0;
        }

        var target = _run.World.Draws.Faults.Pick(targets);
        return node.BeginTransfer(group, target.Replica) ? target.Node.Value : 0;
    }

    /// <summary>Gets the configuration that a group's leader has committed. Returns false while the group has no leader
    /// or its configuration changes.</summary>
    private bool TryGetSettled(GroupId group, out Configuration settled)
    {
        var raft = LeaderOf(group)?.Core!.Engine.Find(group);
        settled = raft is null ? Configuration.Empty : raft.Configuration;
        return raft is not null && raft.ConfigurationIndex <= raft.CommitIndex && !HasRivalChange(raft);
    }

    /// <summary>An earlier leader's uncommitted change stays in force on its replica until it is overwritten.</summary>
    private bool HasRivalChange(RaftCore leader) => !leader.HasCommittedInTerm
        && _nodes.Any(node => node.Core?.Engine.Find(leader.Group)?.ConfigurationIndex > leader.ConfigurationIndex);

    /// <summary>Returns whether a surplus voter may be removed before the lost disk is noticed.</summary>
    private bool MayShrink(GroupId group, Configuration settled, int nodeCount) =>
        (_run.Swarm.HealAfterMs is not null && settled.VoterCount > _run.Swarm.ReplicaCount) || (group.IsSystem
            ? settled.VoterCount > nodeCount - (nodeCount % 2 == 0 ? 1 : 0)
            : Voters(settled).Any(voter => !_plan.Target.ReplicasOf(group.VNode).Contains(voter.Node)));

    /// <summary>Returns the quorum, with a learner on the node counted as a voter: it may be promoted before the leader
    /// notices that it is lost.</summary>
    private static int QuorumWith(Configuration known, int node)
    {
        var isLearner = known.Members.ToArray().Any(member =>
            member.Node.Value == node && member.Kind == MemberKind.Learner);
        return ((known.VoterCount + (isLearner ? 1 : 0)) / 2) + 1;
    }

    private int WholeWithout(GroupId group, Configuration known, int node) => Voters(known).Count(voter =>
        voter.Node.Value != node && _nodes[voter.Node.Value - 1] is { } holder && holder.HasItsDisk
        && !holder.Host.CheckpointDisk.IsEmpty
        && (_run.World.NowUs - holder.Host.LogDisk.BackAtUs) is null or > RemovalUsMax
        && holder.Identity.Owns(voter.Replica)
        && !holder.Lost.Contains((group, voter.Replica))
        && !holder.MayHaveLost(group));

    private static IEnumerable<Member> Voters(Configuration configuration) =>
        configuration.Members.ToArray().Where(member => member.Kind == MemberKind.Voter);
}
