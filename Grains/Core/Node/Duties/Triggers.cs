using System.Runtime.InteropServices;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>Passes effects to the trigger engine, and carries out its proposals, scans and sends.</summary>
internal sealed class Triggers(NodeContext node) : Duty, IWaiterOwner
{
    /// <summary>The pages of more scans would evict each other from a small cache.</summary>
    private const int FetchingMax = 16;

    private readonly TriggerOutput _triggered = new();
    private readonly Awaited<(GroupId Group, long Id)> _proposals = new();
    private readonly List<DueJob> _scanned = [];
    private readonly Queue<(ScanRequest Request, RowWait Rows)> _scans = new();
    private readonly Queue<(ScanRequest Request, RowWait Rows)> _fetched = new();
    private readonly Dictionary<GroupId, (Term Term, NodeId Node, CommandNumber Claim)> _firstClaims = [];

    /// <summary>The group of each scan that waits for the disk.</summary>
    private readonly List<GroupId> _fetching = [];

    /// <summary>Counts created, dead and unknown jobs.</summary>
    public JobTally Tally { get; } = new();

    private bool MayScan => _fetched.Count > 0 || (_scans.Count > 0 && FetchingCount < FetchingMax);

    /// <summary>The scans of a hanging store may never end, so they do not count.</summary>
    private int FetchingCount => node.Replicas.Checkpoints.Hanging is { } hanging
        ? _fetching.Count - CollectionsMarshal.AsSpan(_fetching).Count(hanging)
        : _fetching.Count;

    public override bool HasWork(MonoMs now) => MayScan || NextDeadline(now) <= now;

    public override MonoMs NextDeadline(MonoMs now) =>
        node.Engine.IsResting ? node.Trigger.RestingDeadline : node.Trigger.NextDeadline;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (node.Proposer.HasWork)
        {
            node.Trigger.HastenOutcomes();
        }

        if (!node.Trigger.Deposed.IsEmpty)
        {
            ReleaseUnsynced();
        }

        node.Trigger.Advance(now, _triggered);
        foreach (var proposal in _triggered.Proposals)
        {
            Propose(proposal, now);
        }

        foreach (var scan in _triggered.Scans)
        {
            _scans.Enqueue((scan, new RowWait(FetchPriority.Due)));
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

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        var (replica, core) = (applied.Replica, applied.Core);
        if (replica.Group.IsSystem)
        {
            return;
        }

        if (!applied.IsArmed && replica.ArmedTerm.Value > 0)
        {
            // The role has changed, and no turn has seen it yet. This entry may hold proposed claims.
            node.Trigger.OnLeadingEnded(replica.Group, now);
        }

        var effects = CollectionsMarshal.AsSpan(applied.Output.Effects);
        NoteFirstClaim(replica, core, effects);
        node.Trigger.OnApplied(replica.Group, replica.Point.Term, effects, now);
        if (applied.IsArmed)
        {
            node.Trigger.OnEffects(replica.Group, core.Term, effects, now);
            Tally.Add(applied.Output);
            if (applied.Output.IsRetentionCatchingUp)
            {
                node.Trigger.HastenRetention(replica.Group, now);
            }

            if (applied.Kind == EntryKind.Configuration)
            {
                node.Trigger.OnVotersChanged(replica.Group, node.Clock.VotersOf(core.Configuration), now);
            }
        }
    }

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        if (replica.Machine is JobStateMachine jobs)
        {
            var first = _firstClaims.GetValueOrDefault(replica.Group);
            var isOfLastTerm = first.Node != NodeId.None && first.Term.Value + 1 == core.Term.Value;
            var state = LeadingState.Of(jobs) with
            {
                IsHandedOver = core.FollowsTransfer,
                Predecessor = isOfLastTerm ? (first.Node, first.Claim) : null,
                MayRaiseDeadFloor = floor => jobs.MayRaiseDeadFloor(floor, node.Routes.Databases.KeepsDead),
            };
            node.Trigger.OnLeading(replica.Group, core.Term, state, node.Clock.VotersOf(core.Configuration), now);
        }
    }

    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        if (!replica.Group.IsSystem)
        {
            node.Trigger.OnLeadingEnded(replica.Group, now);
        }
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind == NodeMessageKind.ForwardOutcomes)
        {
            TakeForwarded(message);
            return ErrorCode.None;
        }

        return message.Kind == NodeMessageKind.OpenAttempts ? TakeOpen(message, now) : null;
    }

    /// <summary>Reports a failed proposal. The trigger engine learns of a success from its effects.</summary>
    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        if (_proposals.TryTake(token, out var proposal) && !answer.IsOk)
        {
            node.Trigger.OnProposalFailed(proposal.Group, proposal.Id, now);
        }
    }

    /// <inheritdoc cref="TriggerEngine.BeginSend"/>
    public SendAnswer BeginSend(GroupId group, CommandNumber claim, MonoMs now)
    {
        var core = node.Engine.Find(group);
        var isStillLeader = core is not null && core.IsLeaderConfirmed(now)
            && node.Replicas.Find(group)!.ArmedTerm == core.Term;
        if (isStillLeader)
        {
            // As elsewhere in Raft, the newest configuration counts, applied or not. Its voters' clocks decide.
            node.Trigger.OnVotersChanged(group, node.Clock.VotersOf(core!.Configuration), now);
        }

        return node.Trigger.BeginSend(group, claim, isStillLeader, now);
    }

    /// <summary>Remembers the first claim of the present term that a replica applies, and its leader.</summary>
    private void NoteFirstClaim(GroupReplica replica, RaftCore core, ReadOnlySpan<JobEffect> effects)
    {
        if (replica.Point.Term != core.Term || _firstClaims.GetValueOrDefault(replica.Group).Term == core.Term)
        {
            return;
        }

        foreach (ref readonly var effect in effects)
        {
            if (effect.Kind == JobEffectKind.Claimed && node.Messenger.LeaderOf(replica.Group) is { } leader)
            {
                _firstClaims[replica.Group] = (core.Term, leader, effect.Claim);
                return;
            }
        }
    }

    /// <summary>A replica applies an entry only after its own sync. The claims that it has proposed as the leader
    /// must not wait for that, because a slow disk may be the reason why it no longer leads.</summary>
    private void ReleaseUnsynced()
    {
        foreach (var ended in node.Trigger.Deposed.Undecided)
        {
            if (node.Engine.Find(ended.Id) is not { } core
                || node.Replicas.Find(ended.Id) is not { Machine: JobStateMachine jobs })
            {
                continue;
            }

            var last = core.PersistedIndex > ended.ReleasedThrough ? core.PersistedIndex : ended.ReleasedThrough;
            for (var index = last + 1; index <= core.CommitIndex; index += 1)
            {
                ended.ReleasedThrough = index;
                if (core.Log.TryGet(index, out var entry) && entry.Term == ended.Term
                    && entry.Kind == EntryKind.Commands
                    && CommandBatch.TryDecode(entry.Payload, out var commands) == ErrorCode.None)
                {
                    node.Trigger.Deposed.ReleaseUnapplied(ended, index + jobs.VNode.NumbersAhead, commands);
                }
            }
        }
    }

    private void Propose(in TriggerProposal proposal, MonoMs now)
    {
        var token = _proposals.Add((proposal.Group, proposal.Id));
        if (!node.Proposer.TryPropose(proposal.Group, proposal.Payload.Span, new Waiter(this, token)))
        {
            _proposals.Remove(token);
            node.Trigger.OnProposalFailed(proposal.Group, proposal.Id, now);
        }
    }

    /// <summary>Runs scans up to the row limit of a turn; the rest wait. Each vnode has its own scans, and running them
    /// all at once would delay heartbeats.</summary>
    private void RunScans(MonoMs now, NodeOutput output)
    {
        var rowsLeft = node.Options.Trigger.TurnRowsMax;
        while (rowsLeft > 0 && MayScan)
        {
            var scan = _fetched.Count > 0 ? _fetched.Dequeue() : _scans.Dequeue();
            if (!node.Trigger.IsAwaited(scan.Request))
            {
                continue;
            }

            _scanned.Clear();
            rowsLeft -= Math.Max(1, Scan(scan.Request, scan.Rows, now, output));
        }
    }

    /// <returns>The number of rows that were read. A page of a few large rows counts as a full one.</returns>
    private int Scan(ScanRequest scan, RowWait rows, MonoMs now, NodeOutput output)
    {
        if (node.Replicas.Find(scan.Group) is not { IsDamaged: false, Machine: JobStateMachine jobs } replica)
        {
            return 0;
        }

        if (scan.Group == node.Replicas.Checkpoints.Hanging && _fetching.Contains(scan.Group))
        {
            // The engine repeats a scan that gets no response.
            return 0;
        }

        ScanAnswer answer;
        try
        {
            rows.Begin(jobs.Probe);
            answer = scan.Run(jobs, _scanned);
        }
        catch (RowsDamagedException)
        {
            node.Replicas.MarkDamaged(replica, now, output);
            return 0;
        }

        if (rows.End(jobs.Probe, scan.Group) is { } fetch)
        {
            _fetching.Add(scan.Group);
            output.Fetches.Add(fetch with { Resume = (_, _) => OnFetched(scan, rows) });
            return 0;
        }

        node.Trigger.OnScanned(answer, now);
        return answer.IsComplete ? answer.RowCount : scan.RowsMax;
    }

    private void OnFetched(ScanRequest scan, RowWait rows)
    {
        _fetching.Remove(scan.Group);
        _fetched.Enqueue((scan, rows));
    }

    /// <summary>Forwards outcomes to the new leader, which may be this node again.</summary>
    private void Forward(in ForwardedOutcome forward, NodeOutput output)
    {
        if (node.Messenger.LeaderOf(forward.Group) is not { } leader)
        {
            return;
        }

        if (leader == node.Self)
        {
            node.Engine.Propose(forward.Group, forward.Payload.Span, out _);
            return;
        }

        Tell(leader, NodeMessageKind.ForwardOutcomes, forward.Group, forward.Payload, output);
    }

    private void TakeForwarded(in NodeMessage message)
    {
        // The system group has its own commands. A job command in its log would stop every replica.
        if (!message.Group.IsSystem && CommandBatch.TryDecode(message.Body.Span, out _) == ErrorCode.None)
        {
            node.Engine.Propose(message.Group, message.Body.Span, out _);
        }
    }

    private void ReportOpen(in OpenAttempts open, NodeOutput output)
    {
        if (node.Messenger.LeaderOf(open.Group) is { } leader)
        {
            if (leader != node.Self)
            {
                Tell(leader, NodeMessageKind.OpenAttempts, open.Group, open.Encode(), output);
            }
        }
        else if (node.Engine.Find(open.Group) is not null)
        {
            // Only a node with a replica of the group will learn of its next leader.
            node.Trigger.OnLeaderUnknown(open.Group);
        }
    }

    private ErrorCode TakeOpen(in NodeMessage message, MonoMs now)
    {
        var error = OpenAttempts.TryDecode(message.Group, message.Body.Span, out var open);
        if (error == ErrorCode.None)
        {
            node.Trigger.OnOpenElsewhere(open.Group, open.Claims, now);
        }

        return error;
    }

    private void Tell(NodeId to, NodeMessageKind kind, GroupId group, ReadOnlyMemory<byte> body, NodeOutput output) =>
        output.Messages.Add(node.Messenger.Wrap(to, kind, group, body));
}
