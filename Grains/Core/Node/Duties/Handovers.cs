using TimeMachine.Core.Engine;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>
/// Gives up leadership: on request, or because this node stops, lacks <see cref="Fitness"/> or is full. In a planned
/// transfer, running attempts stay on this node, which reports them to the new leader, so a responsive recipient gets
/// no duplicates.
/// </summary>
internal sealed class Handovers(NodeContext node, Fitness fitness) : Duty
{
    private const int FitnessCheckMs = 200;

    /// <summary>A stopping node keeps a group for this long once it has come back twice. Its taker probably stops too,
    /// or is full, and the two would exchange the group many times a second.</summary>
    private const int ReturnedKeptMs = 1_000;

    /// <summary>The groups that this node has gained since it began to stop.</summary>
    private readonly Dictionary<GroupId, MonoMs> _keptUntil = [];

    private MonoMs _nextFitnessCheck;
    private bool _wasFit = true;
    private bool _wasOutpaced;

    /// <summary>Called with the group and its term when a handover begins.</summary>
    public Action<GroupId, Term>? Observer { get; set; }

    /// <summary>Whether a group's leadership is being transferred to another node.</summary>
    public bool IsHandingOver(GroupId group) =>
        node.Engine.Find(group) is { } core && core.TransferTarget != ReplicaId.None;

    /// <summary>Hands a group that this node leads to a given voter. The handover is aborted if it does not complete
    /// within the longest election timeout.</summary>
    /// <returns>False if this node does not lead, or the target is not another voter, has a bad clock or is full, or
    /// the group has just come back.</returns>
    public bool Begin(GroupId group, ReplicaId target, MonoMs now)
    {
        if (node.Engine.Find(group) is not { } core || !MayGiveAway(core, now)
            || !core.Configuration.TryGet(target, out var member) || StandingOf(core, member, now) < Standing.Reluctant)
        {
            return false;
        }

        if (core.TransferTarget == ReplicaId.None)
        {
            Transfer(core, target, now);
        }

        return true;
    }

    /// <summary>Hands over each group that has a candidate with at least the required standing.</summary>
    /// <remarks><paramref name="mayTake"/> selects the nodes of the candidates; null for all.</remarks>
    public void BeginAll(Standing required, MonoMs now, Predicate<NodeId>? mayTake = null)
    {
        var leaderCounts = CountLeaders();
        foreach (var core in node.Engine.Groups)
        {
            if (!MayGiveAway(core, now) || core.TransferTarget != ReplicaId.None)
            {
                continue;
            }

            var candidates = CandidatesOf(core, leaderCounts, mayTake, now);
            if (NextLeader.Choose(core.Group, candidates, required) is { } nextLeader)
            {
                Transfer(core, nextLeader, now);
            }
        }
    }

    public override void OnEngineAdvanced(EngineOutput output, MonoMs now)
    {
        NoteReturnedGroups(output, now);
        if (now >= _nextFitnessCheck || _wasOutpaced != fitness.Disks.IsOutpaced)
        {
            _wasOutpaced = fitness.Disks.IsOutpaced;
            _nextFitnessCheck = now + FitnessCheckMs;
            node.Clock.ForgetPeersIfAlone();
            LeadOnlyWhenFit(now);
            YieldToBetterNodes(now);
        }
    }

    private void NoteReturnedGroups(EngineOutput output, MonoMs now)
    {
        if (!node.IsLeaving)
        {
            _keptUntil.Clear();
            return;
        }

        foreach (var change in output.RoleChanges)
        {
            if (change.Role == RaftRole.Leader && !_keptUntil.TryAdd(change.Group, now))
            {
                _keptUntil[change.Group] = now + ReturnedKeptMs;
            }
        }
    }

    /// <summary>An unhealthy node does not campaign, and steps down wherever it is not the only voter.</summary>
    private void LeadOnlyWhenFit(MonoMs now)
    {
        var mayLead = fitness.MayLead(now);
        if (mayLead && _wasFit)
        {
            // A new replica may campaign from its start, so there is nothing to change.
            return;
        }

        _wasFit = mayLead;
        foreach (var core in node.Engine.Groups)
        {
            if (core.IsCampaignAllowed != mayLead)
            {
                node.Engine.SetCampaignAllowed(core.Group, mayLead);
            }

            var isAlone = core.Configuration.VoterCount <= 1;
            if (!mayLead && core.Role == RaftRole.Leader && !isAlone)
            {
                node.Engine.StepDown(core.Group, now);
            }
        }
    }

    /// <summary>A full or impaired node requires a better standing than its own, so its groups do not come back.
    /// </summary>
    private void YieldToBetterNodes(MonoMs now)
    {
        if (node.Engine.IsStorageFullOn(node.Self))
        {
            BeginAll(required: Standing.Reluctant, now);
        }
        else if (fitness.IsImpaired)
        {
            BeginAll(required: Standing.Fit, now);
        }
        else if (fitness.Disks.IsOutpaced)
        {
            BeginAll(required: Standing.Fit, now, peer => fitness.Disks.IsQuicker(peer, now));
        }
    }

    private bool MayGiveAway(RaftCore core, MonoMs now) =>
        core.Role == RaftRole.Leader && now >= _keptUntil.GetValueOrDefault(core.Group, now);

    private void Transfer(RaftCore core, ReplicaId nextLeader, MonoMs now)
    {
        node.Engine.TransferLeadership(core.Group, nextLeader, now);
        Observer?.Invoke(core.Group, core.Term);
    }

    private List<Candidate> CandidatesOf(
        RaftCore core, Dictionary<NodeId, int> leaderCounts, Predicate<NodeId>? mayTake, MonoMs now)
    {
        var candidates = new List<Candidate>();
        foreach (var member in core.Configuration.Members)
        {
            if (mayTake?.Invoke(member.Node) != false
                && core.IsHeard(member.Replica, now) && core.TryGetProgress(member.Replica, out var match, out _))
            {
                var standing = StandingOf(core, member, now);
                var leaderCount = leaderCounts.GetValueOrDefault(member.Node);
                candidates.Add(new Candidate(member.Replica, standing, core.CommitIndex - match, leaderCount));
            }
        }

        return candidates;
    }

    private Standing StandingOf(RaftCore core, Member member, MonoMs now)
    {
        if (member.Kind != MemberKind.Voter || member.Replica == core.Self || !node.Clock.Due.MayLead(member.Node, now))
        {
            return Standing.Unable;
        }

        // This comes before the offer, because the node may have become full since it made that.
        if (node.Peers.IsStorageFull(member.Node))
        {
            return Standing.Full;
        }

        return node.Peers.TakesLeaders(member.Node, now) ? Standing.Fit : Standing.Reluctant;
    }

    private Dictionary<NodeId, int> CountLeaders()
    {
        var counts = new Dictionary<NodeId, int>();
        foreach (var core in node.Engine.Groups)
        {
            if (core.Configuration.TryGet(core.Leader, out var leader))
            {
                counts[leader.Node] = counts.GetValueOrDefault(leader.Node) + 1;
            }
        }

        return counts;
    }
}
