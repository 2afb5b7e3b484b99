using System.Diagnostics.CodeAnalysis;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Triggering;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Raft;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>
/// A node of the simulated cluster: the product's <see cref="NodeLoop"/> on a simulated machine. It provides the ports
/// and passes what it sees to the checkers.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A crash closes nothing.")]
public sealed partial class SimNode : ISimProcess, INodeClock, ILoopOutlets, INodeObserver
{
    /// <summary>Lanes 0 and 1 carry peer batches, 2 the calls of clients, 3 messages between nodes.</summary>
    public const int CallLane = 2;

    /// <summary>See <see cref="CallLane"/>.</summary>
    public const int MessageLane = 3;

    private const int TurnsMax = 1_000;
    private readonly SimRun _run;
    private readonly ClusterPlan _plan;
    private readonly SimObserver _observer;
    private readonly Dictionary<GroupId, ReplicaWatch> _watches = [];
    private readonly Dictionary<ReplicaId, ReplicaWatch> _endedWatches = [];
    private readonly Action _turnAll;
    private readonly Func<GroupId, AppendedRecords?> _appendedOf;
    private RaftCore[] _ledGroups = [];
    private NodeLoop? _loop;
    private NodeCore? _core;
    private int _incarnation;

    /// <summary>Makes a node; its host is set before it starts.</summary>
    public SimNode(SimRun run, ClusterPlan plan, SimObserver observer)
    {
        _run = run;
        _plan = plan;
        _observer = observer;
        _turnAll = () => TurnAll(_loop!);
        _appendedOf = group => AppendedOf(_core!, group);
        Meter = new TurnMeter(run.World.Violate);
    }

    /// <summary>Counts the work of each turn.</summary>
    public TurnMeter Meter { get; }

    /// <summary>Whether no fault strikes its process, clock or disks.</summary>
    public bool IsHealthy => Core is not null && !Host.Clock.IsBad && !IsDueClockBad
        && Host.LogDisk is { IsFull: false, IsSlow: false } && Host.LogDisk.StalledUntilUs <= _run.World.NowUs
        && !Host.CheckpointDisk.IsFull && Host.CheckpointDisk.StalledUntilUs <= _run.World.NowUs
        && !Host.DiskErrors.IsOn;

    /// <inheritdoc cref="SimBackground.WritesSnapshotSlowly"/>
    public bool WritesSnapshotSlowly => _background.WritesSnapshotSlowly;

    internal SimBackground Background => _background;

    /// <summary>Called before each turn. If it returns false, it must set the machine's timer for a later one.
    /// </summary>
    internal Func<bool>? TryBeginTurn { get; set; }

    /// <summary>The machine.</summary>
    public SimHost Host { get; set; } = null!;

    /// <summary>The core while the node runs and has recovered; else null.</summary>
    public NodeCore? Core => Host.IsRunning ? _core : null;

    /// <summary>The identity under which the node runs, or that of its disk while it is down.</summary>
    public NodeIdentity Identity => _loop?.Identity ?? _disk?.Identity ?? new NodeIdentity(0, IsFormed: false);

    /// <summary>The newest epoch of the log that the disk notes.</summary>
    public long LogEpochNoted => HasItsDisk && _disk is not null ? _disk.Identity.LogEpoch : 0;

    /// <summary>Whether the node still has the disk from which its identity was read.</summary>
    public bool HasItsDisk => Host.Incarnation == _incarnation;

    /// <summary>The checkers' views of the replicas here.</summary>
    public IReadOnlyDictionary<GroupId, ReplicaWatch> Watches => _watches;

    /// <summary>Replicas of this node's disks that are permanently lost, or lack rows.</summary>
    public HashSet<(GroupId Group, ReplicaId Replica)> Lost { get; } = [];

    /// <summary>Returns whether the disks may have lost a group's replica without the node having noticed it yet.
    /// </summary>
    public bool MayHaveLost(GroupId group) =>
        HasRefused || _hasUnopened || Cold.IsDamaged(group)
        || Host.LogDisk.HasHiddenFlip || Host.LogDisk.IsReplaced || Host.CheckpointDisk.IsReplaced
        || (_tagWithoutLog != 0 && _tagWithoutLog == _disk?.Identity.Tag)
        || Host.CheckpointDisk.IsDamaged(_run.Swarm.FirstSnapshotKey + group.Value);

    private NodeId Id => new(Host.Address);

    /// <inheritdoc/>
    public MonoMs Now => Host.Clock.Mono;

    /// <inheritdoc/>
    public (MonoMs Mono, UnixMs Wall) Sample() => (Now, Host.Clock.Wall);

    /// <inheritdoc/>
    public void Crash(CrashKind kind)
    {
        CheckSlots();
        _observer.NodeCrashed(Id);
        (_loop, _core, _ledGroups) = (null, null, []);
        _watches.Clear();
        _endedWatches.Clear();
        _background.Crash(_rows!);
        _rows!.Crash(kind);
        ForgetAll();
    }

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        if (_loop is null)
        {
            return;
        }

        if (message.Lane == CallLane)
        {
            TakeCall(_loop, message.Attachment!);
        }
        else
        {
            var isBatch = message.Lane != MessageLane;
            if (isBatch)
            {
                _run.World.CommonClock.NoteReading(message.SentUs);
            }

            var error = isBatch ? _loop.TakeBatch(message.Bytes) : _loop.TakeMessage(Cold.Falsify(message.Bytes));
            if (error is not (ErrorCode.None or ErrorCode.VersionTooOld))
            {
                var what = isBatch ? "peer-batch" : "node-message";
                _run.World.Violate(what, $"node {Id} refused a message of {message.From}: {error}");
            }
        }

        Turn();
    }

    /// <inheritdoc/>
    public void OnTimer() => Turn();

    /// <summary>Runs turns until the node has nothing more to do, then sleeps until its next deadline.</summary>
    public void Turn()
    {
        if (_loop is null || !Host.IsRunning)
        {
            return;
        }

        if (EndIfTooOld(_loop) || TryBeginTurn?.Invoke() == false)
        {
            return;
        }

        try
        {
            TryRun(_turnAll);
        }
        catch (SimulatedCrashException)
        {
            Invariant.Require(Host.IsDying);
        }
    }

    /// <inheritdoc/>
    public void OnStep(LoopStep step, NodeOutput output)
    {
        ArgumentNullException.ThrowIfNull(output);
        switch (step)
        {
            case LoopStep.Sampled:
                CheckClockStep(_core!);
                _observer.Jobs.Leases.Concurrency.NoteLeader(_core!, Now);
                _observer.Jobs.Hours.Sampled(_core!, Now);
                break;
            case LoopStep.Advanced:
                NoteClocks(output);
                CheckElectionTimers(_core!);
                _observer.Jobs.Hours.Advanced(_core!, Now);
                NoteProposals(_core!, output.Engine);
                ObserveTouched(_core!, output.Engine);
                break;
            case LoopStep.Sent:
                CrashIf(CrashPoint.AfterSend);
                break;
            case LoopStep.Applied:
                CheckWatermarks(_core!);
                if (output.Engine.Applies.Count > 0)
                {
                    CrashIf(CrashPoint.AfterApply);
                }

                break;
            case LoopStep.Answered:
                _sendsReleased = _core!.Trigger.Counters.SendsReleased;
                EndAnswers();
                TellDuties(_core!);
                break;
            default:
                throw new InvariantViolationException($"unknown step {step}");
        }
    }

    /// <inheritdoc/>
    public void SendBatch(in PeerBatch batch)
    {
        CheckLeaving(batch);
        _run.Network.Send(Host, batch.Peer.Value, (int)batch.Channel - 1, batch.Bytes.Span);
        CrashIf(CrashPoint.WithinSend);
    }

    /// <inheritdoc/>
    public void SendMessage(in NodeEnvelope message) =>
        _run.Network.Send(Host, message.To.Value, MessageLane, Cold.Falsify(message.Bytes).ToArray());

    /// <summary>Ends the process at an armed point, whatever it was about to do.</summary>
    internal void CrashIf(CrashPoint point)
    {
        if (Host.ShouldCrashHere(point))
        {
            throw new SimulatedCrashException();
        }
    }

    private void TurnAll(NodeLoop loop)
    {
        var turns = 0;
        do
        {
            var (before, queued) = (JobsOf(loop.Core.Trigger.Counters), loop.Core.Trigger.QueuedCount);
            Meter.Begin();
            loop.Turn();
            var taken = JobsOf(loop.Core.Trigger.Counters) - before;
            Meter.End(Id, taken + Math.Max(0, loop.Core.Trigger.QueuedCount - queued));
            if (++turns > TurnsMax)
            {
                _run.World.Violate("endless-turn", loop.Core.Describe(Now));
                return;
            }
        }
        while (Host.IsRunning && loop.HasWork);

        if (Host.IsRunning)
        {
            Host.SetTimer(loop.NextDeadline);
        }
    }

    private static long JobsOf(TriggerCounters counters) =>
        counters.ClaimsProposed + counters.JobsRefiled + counters.JobsExpired;

    private static AppendedRecords? AppendedOf(NodeCore core, GroupId group)
    {
        if (core.Engine.Find(group) is null)
        {
            return null;
        }

        var (term, vote, commit) = core.Engine.Log.HardStateAppended(group);
        return new AppendedRecords(core.Engine.Log.LastAppended(group), new HardFact(term, vote, commit));
    }

    /// <summary>Records when leaders accept entries. A full log delays the report of a new role, and so the list of
    /// led groups. No claim is missed, because a leader claims jobs only after that report.</summary>
    private void NoteProposals(NodeCore core, EngineOutput engine)
    {
        if (engine.RoleChanges.Count > 0)
        {
            _ledGroups = [.. core.Engine.Groups.Where(static raft => raft.Role == RaftRole.Leader)];
        }

        foreach (var raft in _ledGroups)
        {
            if (raft.Role == RaftRole.Leader)
            {
                _observer.Jobs.Proposals.Note(raft.Group, raft.Term, raft.Log.LastIndex, _run.World.NowUs);
            }
        }
    }

    private void ObserveTouched(NodeCore core, EngineOutput engine)
    {
        foreach (var group in engine.Touched)
        {
            if (core.Engine.Find(group) is { } raft && _watches.TryGetValue(group, out var watch))
            {
                _observer.Raft.Observe(watch, raft);
            }
        }

        foreach (var change in engine.RoleChanges)
        {
            if (change.Role == RaftRole.Leader)
            {
                _run.World.Count(NodeCounters.Elections);
            }
        }
    }

    /// <summary>A committed change, which is sent to a replica that catches up, cannot be truncated any more.</summary>
    private static bool HasOpenChange(in RaftMessage message)
    {
        var reader = new ByteReader(message.EntriesBytes.Span);
        var hasChange = false;
        for (var i = 0; i < message.EntryCount && !hasChange; i++)
        {
            var isRead = RaftMessageCodec.TryReadEntry(ref reader, out _, out var kind, out _);
            Invariant.Require(isRead);
            hasChange = kind == EntryKind.Configuration && message.Index + i + 1 > message.Commit;
        }

        return hasChange;
    }

    /// <summary>Only a new leader truncates a change, and the other voters must be a majority to elect it.</summary>
    private bool CanLoseLeader(GroupId group) => _core?.Engine.Find(group) is { Configuration.VoterCount: >= 3 };

    private void CheckLeaving(in PeerBatch batch)
    {
        var body = batch.Bytes[PeerBatchHeader.Bytes..^PeerBatchHeader.TrailerBytes];
        var position = 0;
        while (position < body.Length)
        {
            if (Pulse.TryRead(body, ref position, out _))
            {
                _run.World.Count(NodeCounters.Pulses);
                continue;
            }

            var isRead = RaftMessageCodec.TryRead(body, ref position, out var message);
            Invariant.Require(isRead);
            _observer.Floods.Sent(message);
            if (Host.Changing is { } changing && HasOpenChange(message) && CanLoseLeader(message.Group))
            {
                changing();
            }

            if (_watches.TryGetValue(message.Group, out var watch) && watch.Replica == message.From)
            {
                _observer.Raft.MessageLeft(watch, message);
            }
            else if (_endedWatches.TryGetValue(message.From, out var ended))
            {
                // The message was already queued when its replica was ended.
                RaftChecker.CommitLeft(ended, message);
            }
        }
    }
}
