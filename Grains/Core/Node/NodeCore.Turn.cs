using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Runs a turn, and applies committed entries.</content>
public sealed partial class NodeCore
{
    /// <summary>The search for due checkpoints visits all replicas, so most turns skip it.</summary>
    private const int CheckpointSearchMs = 100;

    private readonly ApplyOutput _applied = new();
    private readonly List<ProposedEntry> _lost = [];
    private MonoMs _nextCheckpointSearch;

    /// <summary>Whether a turn now would produce output.</summary>
    public bool HasWork(MonoMs now) =>
        _open.Count > 0 || !_lists.IsEmpty || _scans.Count > 0 || _hasSystemNews || Engine.HasWork
        || Trigger.NextDeadline <= now || _nextRoundAt <= now || NextUpkeep <= now || HasRoomWork;

    /// <summary>Returns a one-line summary of the node's pending work, for logs and traces.</summary>
    public string Describe(MonoMs now) =>
        $"calls {_callCount}, open {_open.Count}, system news {_hasSystemNews}, "
        + $"trigger in {Trigger.NextDeadline - now} ms (pending {Trigger.PendingCount}, "
        + $"claims {Trigger.ClaimCount}), engine {Engine.Describe()}";

    /// <summary>When the next turn is due if no input arrives earlier.</summary>
    public MonoMs NextDeadline(MonoMs now) => MonoMs.Min(
        Engine.NextDeadline,
        MonoMs.Min(Trigger.NextDeadline, NextRoomPoll(now)),
        Gate.NextDeadline(now),
        MonoMs.Min(MonoMs.Min(NextRouteWait(), _nextRoundAt), NextUpkeep),
        _granter?.NextDeadline(now) ?? MonoMs.Never);

    /// <summary>Runs one turn. Keeps the responses and messages in the output, but replaces its engine part.</summary>
    public void Advance(MonoMs now, NodeOutput output)
    {
        Engine.IsHostStorageFull = _checkpoints.IsStuck;
        AdvanceSchedules(now, output);
        AdvanceTrigger(now, output);
        AdvanceSystem(now, output);
        AdvanceRouteWaits(now, output);
        AdvanceUpkeep(now, output);
        AdvanceUsage(now, output);
        ProposeAll(now, output);
        Engine.Advance(new TurnContext(now, Clock.Own(now), Clock.Wall(now)), output.Engine);
        TakeLost(output, now);
        TakeReadings(output, now);
        TakeRoleChanges(output, now);
        ReleaseDeposed(output);
        TakeReads(now, output);
        AdvanceLists(now, output);
        if (_checkpoints.HasNews || now >= _nextCheckpointSearch)
        {
            _nextCheckpointSearch = now + CheckpointSearchMs;
            _checkpoints.IsLogShort = Engine.Log.IsAtReserve;
            _checkpoints.Take(now, output.Checkpoints);
        }
    }

    private void TakeLost(NodeOutput output, MonoMs now)
    {
        foreach (var group in output.Engine.Lost)
        {
            if (Find(group) is { IsDamaged: false } replica)
            {
                MarkDamaged(replica, now, output);
            }
        }
    }

    /// <summary>Whether rows use so much memory that the host must stop applying until a checkpoint ends.</summary>
    public bool IsApplyHeld => _checkpoints.IsFull;

    /// <summary>Applies committed entries of one replica. Does nothing if it has ended or is damaged.</summary>
    public void Apply(in ApplyRange range, MonoMs now, NodeOutput output)
    {
        var core = Engine.Find(range.Group);
        if (core is null || Find(range.Group) is not { IsDamaged: false } replica || replica.Id != range.Replica)
        {
            return;
        }

        var wasAlone = replica.Point.Configuration.IsOnlyVoter(replica.Id);
        try
        {
            ApplyAll(replica, core, range, now, output);
        }
        catch (RowsDamagedException)
        {
            // Half an entry may be applied, so the replica must not serve reads or report how far it is.
            MarkDamaged(replica, now, output);
            return;
        }

        Engine.OnApplied(range.Group, replica.Point.Index);
        _checkpoints.OnApplied(range.Group, replica.Point.Index, replica.Store.FreshBytes, now);
        if (wasAlone && !replica.Point.Configuration.IsOnlyVoter(replica.Id))
        {
            // If the log is lost, the checkpoint must show that the group has other copies.
            _checkpoints.Hasten(range.Group, replica.Point.Index);
        }

        AnswerAppliedReads(replica, now, output);
    }

    private void ApplyAll(GroupReplica replica, RaftCore core, in ApplyRange range, MonoMs now, NodeOutput output)
    {
        for (var index = range.First; index <= range.Last; index += 1)
        {
            if (index <= replica.Point.Index)
            {
                continue;
            }

            var isThere = core.Log.TryGet(index, out var entry);
            Invariant.Require(isThere);
            ApplyOne(replica, core, entry, now, output);
        }
    }

    private void ApplyOne(GroupReplica replica, RaftCore core, in Entry entry, MonoMs now, NodeOutput output)
    {
        _applied.Clear();
        replica.Apply(entry, _applied);
        OnUsageApplied(replica);
        replica.Changes.Add(entry.Index, _applied.Changes.All, now);
        AppliedObserver?.Invoke(replica, entry, _applied);
        OnEffects(replica, core, entry, now);
        var isOurs = replica.Proposed.Take(entry.Index, entry.Term, out var proposed, _lost);
        if (isOurs)
        {
            AnswerApplied(proposed, now, output);
            replica.Proposed.Recycle(proposed);
        }

        foreach (var lost in _lost)
        {
            AnswerAll(lost, new JobAnswer(ErrorCode.ProposalLost), now, output);
            replica.Proposed.Recycle(lost);
        }

        _lost.Clear();
    }

    private void AnswerApplied(in ProposedEntry proposed, MonoMs now, NodeOutput output)
    {
        if (proposed.Waiters[0] is { Kind: WaiterKind.Trigger } trigger)
        {
            OnTriggerAnswer(trigger.Token, default, now);
            return;
        }

        foreach (var answer in _applied.Answers)
        {
            AnswerOne(proposed.Waiters[answer.Position], answer.Answer, now, output);
        }
    }

    /// <summary>Called for each applied entry. For the simulator's checkers and for metrics.</summary>
    public Action<GroupReplica, Entry, ApplyOutput>? AppliedObserver { get; set; }
}
