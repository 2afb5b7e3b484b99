using System.Runtime.InteropServices;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <content>Passes effects to the trigger engine, and carries out its proposals, scans and sends.</content>
public sealed partial class NodeCore
{
    private readonly TriggerOutput _triggered = new();
    private readonly Dictionary<ulong, (GroupId Group, long Id)> _triggerProposals = [];
    private readonly List<DueJob> _scanned = [];
    private readonly Queue<ScanRequest> _scans = new();
    private ulong _nextTriggerToken;

    /// <summary>Claims and sends the due jobs of the vnodes that this node leads.</summary>
    public TriggerEngine Trigger { get; }

    /// <summary>Counts created, dead and unknown jobs.</summary>
    public JobTally Tally { get; } = new();

    /// <inheritdoc cref="TriggerEngine.BeginSend"/>
    public SendAnswer BeginSend(GroupId group, CommandNumber claim, MonoMs now)
    {
        var core = Engine.Find(group);
        var isStillLeader = core is not null && core.IsLeaderConfirmed(now)
            && Find(group)!.ArmedTerm == core.Term;
        if (isStillLeader)
        {
            // As elsewhere in Raft, the newest configuration counts, applied or not. Its voters' clocks decide.
            Trigger.OnVotersChanged(group, VotersOf(core!.Configuration), now);
        }

        return Trigger.BeginSend(group, claim, isStillLeader, now);
    }

    private void OnEffects(GroupReplica replica, RaftCore core, in Entry entry, MonoMs now)
    {
        if (replica.Machine is not JobStateMachine jobs)
        {
            OnSystemApplied(replica, core, now);
            return;
        }

        var effects = CollectionsMarshal.AsSpan(_applied.Effects);
        var isArmed = replica.ArmedTerm == core.Term && core.Role == RaftRole.Leader;
        if (!isArmed && replica.ArmedTerm.Value > 0)
        {
            // The role has changed, and TakeRoleChanges has not seen it yet. This entry may hold proposed claims.
            Trigger.OnLeadingEnded(replica.Group, now);
        }

        Trigger.OnApplied(replica.Group, entry.Term, effects, now);
        if (isArmed)
        {
            Trigger.OnEffects(replica.Group, core.Term, effects, now);
            Tally.Add(_applied);
            _nextRoundAt = replica.Rounds!.HasNews ? now : _nextRoundAt;
            FindUpkeep(replica, jobs);
            if (entry.Kind == EntryKind.Configuration)
            {
                Trigger.OnVotersChanged(replica.Group, VotersOf(core.Configuration), now);
            }
        }
        else if (MayArm(replica, core))
        {
            replica.ArmedTerm = core.Term;
            (replica.Rounds, _nextRoundAt) = (new ScheduleRounds(jobs, _planner, Routes), now);
            EndUpkeep(replica);
            FindUpkeep(replica, jobs);
            var state = LeadingState.Of(jobs) with { IsHandedOver = core.FollowsTransfer };
            Trigger.OnLeading(replica.Group, core.Term, state, VotersOf(core.Configuration), now);
        }
    }

    /// <summary>A new leader acts only after it has applied the first entry of its term.</summary>
    private static bool MayArm(GroupReplica replica, RaftCore core) =>
        core.Role == RaftRole.Leader && replica.Point.Term == core.Term;

    private void TakeRoleChanges(NodeOutput output, MonoMs now)
    {
        foreach (var change in output.Engine.RoleChanges)
        {
            if (Find(change.Group) is { } replica && replica.ArmedTerm.Value > 0
                && (change.Role != RaftRole.Leader || change.Term != replica.ArmedTerm))
            {
                Disarm(replica, now, output);
            }
        }
    }

    private void Disarm(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        (replica.ArmedTerm, replica.Rounds) = (default, null);
        EndUpkeep(replica);
        if (replica.Group.IsSystem)
        {
            OnSystemLeadingEnded(output);
        }
        else
        {
            Trigger.OnLeadingEnded(replica.Group, now);
        }
    }

    private void AdvanceTrigger(MonoMs now, NodeOutput output)
    {
        _triggered.Clear();
        Trigger.Level = Engine.Level;
        if (_open.Count > 0)
        {
            Trigger.HastenOutcomes();
        }

        Trigger.Advance(now, _triggered);
        foreach (var proposal in _triggered.Proposals)
        {
            ProposeForTrigger(proposal, now);
        }

        foreach (var scan in _triggered.Scans)
        {
            _scans.Enqueue(scan);
        }

        RunScans(now, output);
        _triggered.Sends.MoveTo(output.Sends);
        foreach (var forward in _triggered.Forwards)
        {
            Forward(forward, output);
        }

        foreach (var open in _triggered.OpenHere)
        {
            ReportOpen(open, output);
        }
    }

    private void ReportOpen(in OpenAttempts open, NodeOutput output)
    {
        if (LeaderNodeOf(open.Group) is { } leader)
        {
            if (leader != Self && Engine.Level >= FeatureLevel.OpenAttempts)
            {
                Tell(leader, NodeMessageKind.OpenAttempts, open.Group, open.Encode(), output);
            }
        }
        else if (Engine.Find(open.Group) is not null)
        {
            // Only a node with a replica of the group will learn of its next leader.
            Trigger.OnLeaderUnknown(open.Group);
        }
    }

    private void ProposeForTrigger(in TriggerProposal proposal, MonoMs now)
    {
        var status = Engine.Propose(proposal.Group, proposal.Payload.Span, out var index);
        if (status != ProposeStatus.Accepted)
        {
            Trigger.OnProposalFailed(proposal.Group, proposal.Id, now);
            return;
        }

        var waiter = new Waiter(WaiterKind.Trigger, ++_nextTriggerToken);
        _triggerProposals.Add(waiter.Token, (proposal.Group, proposal.Id));
        Find(proposal.Group)!.Proposed.Add(index, Engine.Find(proposal.Group)!.Term, waiter);
    }

    /// <summary>Reports a failed proposal. The trigger engine learns of a success from its effects.</summary>
    private void OnTriggerAnswer(ulong token, in JobAnswer answer, MonoMs now)
    {
        if (_triggerProposals.Remove(token, out var proposal) && !answer.IsOk)
        {
            Trigger.OnProposalFailed(proposal.Group, proposal.Id, now);
        }
    }

    /// <summary>Runs scans up to the row limit of a turn; the rest wait. Each vnode has its own scans, and running them
    /// all at once would delay heartbeats.</summary>
    private void RunScans(MonoMs now, NodeOutput output)
    {
        var rowsLeft = _options.Trigger.TurnRowsMax;
        while (rowsLeft > 0 && _scans.TryDequeue(out var scan))
        {
            if (!Trigger.IsAwaited(scan))
            {
                continue;
            }

            _scanned.Clear();
            rowsLeft -= Math.Max(1, Scan(scan, now, output));
        }
    }

    /// <returns>The number of rows that were read.</returns>
    private int Scan(in ScanRequest scan, MonoMs now, NodeOutput output)
    {
        if (Find(scan.Group) is not { IsDamaged: false, Machine: JobStateMachine jobs } replica)
        {
            return 0;
        }

        ScanAnswer answer;
        try
        {
            answer = scan.Run(jobs, _scanned);
        }
        catch (RowsDamagedException)
        {
            MarkDamaged(replica, now, output);
            return 0;
        }

        Trigger.OnScanned(answer, now);
        return answer.RowCount;
    }

    /// <summary>The rows may contain half an entry, so they must not be checkpointed. The replica also stops claiming
    /// jobs, because no claim would be applied.</summary>
    private void MarkDamaged(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        replica.IsDamaged = true;
        Disarm(replica, now, output);
        _checkpoints.Remove(replica.Group);
        output.Damaged.Add(replica.Group);
    }

    /// <summary>Returns NotLeader so that the caller tries another replica, or VNodeDamaged if there is none.</summary>
    private JobAnswer DamagedAnswer(GroupId group)
    {
        var isAlone = Engine.Find(group) is { } raft && raft.Configuration.IsOnlyVoter(raft.Self);
        return new JobAnswer(isAlone ? ErrorCode.VNodeDamaged : ErrorCode.NotLeader);
    }

    /// <summary>Forwards outcomes to the new leader, which may be this node again.</summary>
    private void Forward(in ForwardedOutcome forward, NodeOutput output)
    {
        if (LeaderNodeOf(forward.Group) is not { } leader)
        {
            return;
        }

        if (leader == Self)
        {
            Engine.Propose(forward.Group, forward.Payload.Span, out _);
            return;
        }

        Tell(leader, NodeMessageKind.ForwardOutcomes, forward.Group, forward.Payload, output);
    }

    private NodeId? LeaderNodeOf(GroupId group) =>
        Engine.Find(group) is { } core && core.Configuration.TryGet(core.Leader, out var leader) ? leader.Node : null;

    private void Tell(
        NodeId node, NodeMessageKind kind, GroupId group, ReadOnlyMemory<byte> body, NodeOutput output) =>
        output.Messages.Add(Wrap(node, kind, group, body));

    private void TakeForwarded(in NodeMessage message)
    {
        // The system group has its own commands. A job command in its log would stop every replica.
        if (!message.Group.IsSystem && CommandBatch.TryDecode(message.Body.Span, out _) == ErrorCode.None)
        {
            Engine.Propose(message.Group, message.Body.Span, out _);
        }
    }
}
