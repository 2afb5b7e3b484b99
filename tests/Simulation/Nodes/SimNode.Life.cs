using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Checkers.Raft;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <content>Starts of the node, and replicas that are created, lost or ended.</content>
public sealed partial class SimNode
{
    private const long NotingUsMax = 20_000_000;
    private readonly List<(GroupId Group, ReplicaId Replica, long Batch)> _ending = [];
    private uint _tagWithoutLog;

    /// <summary>Whether a process read the disks after a fault and ended before it opened the replicas.</summary>
    private bool _hasUnopened;

    private (long Epoch, long SinceUs) _epochToNote;
    private SimBackground _background = null!;
    private SimNodeDisk? _disk;
    private FailingRowDisk? _rows;

    /// <summary>Whether the last start was refused, because a group might have no other copy than a damaged one here.
    /// </summary>
    public bool HasRefused { get; private set; }

    /// <summary>Whether a fault changed what was durable on the node's disks.</summary>
    private bool IsDiskTouched => Host.LogDisk.IsTouched || Host.CheckpointDisk.IsTouched;

    /// <summary>Gives the node its machine.</summary>
    /// <param name="host">The machine.</param>
    /// <param name="rows">Where it keeps the rows of its replicas.</param>
    internal void Attach(SimHost host, ISimRowDisk rows)
    {
        Host = host;
        _rows = Watch(rows);
        _background = new SimBackground(_run, this);
        _disk = new SimNodeDisk(_run, this);
    }

    /// <inheritdoc/>
    public void Start(in ProcessStart start)
    {
        if (_incarnation != start.Incarnation)
        {
            (HasRefused, _hasUnopened) = (false, false);
            _rows!.Wipe();
            _disk!.Forget();
            _ended.Clear();
        }

        _incarnation = start.Incarnation;
        BeginVersion();
        _disk!.Start();
    }

    /// <inheritdoc/>
    public void OnSyncDone(in SyncDone done)
    {
        Invariant.Require(done.Disk == DiskKind.Log);
        if (done.Status != SyncStatus.Ok)
        {
            Host.Die();
        }
        else if (done.Token == SimNodeDisk.BootSync)
        {
            Boot();
        }
        else if (_loop is not null && !Host.ShouldCrashHere(CrashPoint.AfterPersist))
        {
            _observer.Raft.BatchSynced(Id, done.Token);
            TellEnded(done.Token);
            _disk!.EndSync(done.Token);
            _loop.OnSynced(done.Token);
        }

        Turn();
    }

    /// <inheritdoc/>
    public void OnRecovered(LogRecoveryResult recovered)
    {
        ArgumentNullException.ThrowIfNull(recovered);
        var damaged = recovered.Groups.Count(group => group.Status != GroupCondition.Ok);
        _run.World.Trace($"node {Id} recovers {recovered.Groups.Count} groups, {damaged} damaged; "
            + $"tail cut {recovered.IsTailCut}, "
            + $"damage {recovered.DamageCount}, slot {recovered.TailSlot} at {recovered.TailOffset}");
        _run.World.Count(NodeCounters.TornTails, recovered.IsTailCut ? 1 : 0);
        _run.World.Count(NodeCounters.Recoveries, recovered.Groups.Count > 0 ? 1 : 0);
        if (recovered.IsFramingLost && damaged > 0)
        {
            // The harm is rare: a group must have all of its records in the gap, and get its old id again.
            _run.World.Violate("log-with-gap", $"node {Id} continues a log that lost records that it needs");
        }

        if (recovered.NewestEpoch < _disk!.Identity.LogEpoch)
        {
            // Without its log, the node knows no dead replicas. It knows them again if the log is restored.
            _run.World.Count(NodeCounters.LogsLost);
            return;
        }

        var dead = recovered.DeadReplicas.Select(replica => replica.Replica).ToList();

        // The damage may have hit the record of an end: see docs/formats/node-log.md. Ids of an earlier identity of the
        // disk need no record.
        _ended.RemoveWhere(ended => (recovered.DamageCount > 0 && !dead.Contains(ended.Replica))
            || !Identity.Owns(ended.Replica));
        CheckEnded(dead);
    }

    /// <inheritdoc/>
    public void OnOpened(NodeCore core, GroupId group, IReadOnlyList<LogEntry> entries)
    {
        ArgumentNullException.ThrowIfNull(core);
        ArgumentNullException.ThrowIfNull(entries);
        var raft = core.Engine.Find(group)!;
        Lost.Remove((group, raft.Self));
        _deletions.OnOpened(raft.Self);
        if (_run.Swarm.LosesMajority)
        {
            return;
        }

        var facts = new List<EntryFact>();
        for (var index = raft.Log.FirstIndex; index <= raft.Log.LastIndex; index += 1)
        {
            if (!raft.Log.TryGet(index, out var entry))
            {
                // Entries that the checkpoint covers are not read into memory again.
                var found = entries[(int)(index - entries[0].Index)];
                entry = new Entry(found.Index, found.Term, (EntryKind)found.Kind, found.Payload);
            }

            Invariant.Require(entry.Index == index && entry.Term == raft.Log.TermAt(index));
            facts.Add(RaftChecker.FactOf(entry));
        }

        _watches[group] = _observer.Raft.Open(Id, group, new Checkers.Raft.RecoveredReplica
        {
            Replica = raft.Self,
            Hard = new HardFact(raft.Term, raft.Vote, raft.CommitIndex),
            BaseIndex = raft.Log.SnapshotIndex,
            BaseTerm = raft.Log.SnapshotTerm,
            Entries = facts,
            Applied = raft.AppliedIndex,
            ContentHash = core.Find(group)?.Machine.ContentHash,
        });
        using (Host.DiskErrors.Disarm())
        {
            CheckStore(core, group);
        }
    }

    /// <inheritdoc/>
    public void OnEnded(GroupId group, ReplicaId replica)
    {
        _deletions.OnEnded(replica);
        if (_watches.Remove(group, out var watch))
        {
            _endedWatches[watch.Replica] = watch;
        }

        // The record of it is in the next batch at the earliest.
        _ending.Add((group, replica, -_core!.Engine.Log.SealedBatch));
    }

    /// <inheritdoc/>
    public void OnInstalled(in ChunkArrival snapshot)
    {
        _run.World.Count(NodeCounters.Snapshots);
        var bytes = snapshot.Offset + snapshot.Bytes.Length;
        _run.World.Trace($"node {Id} installs {bytes} bytes of group {snapshot.Group} at {snapshot.Index}");
        var replica = _core!.Find(snapshot.Group)!;
        var hash = replica.Machine.ContentHash;
        if (Lost.Remove((snapshot.Group, replica.Id)))
        {
            _run.World.Count(NodeCounters.ReplicasRepaired);
        }

        if (!_run.Swarm.LosesMajority)
        {
            _observer.Raft.SnapshotInstalled(_watches[snapshot.Group], snapshot.Index, snapshot.Term, hash);
        }
    }

    /// <summary>Notes that the node is about to begin a new log.</summary>
    internal void NoteNewLog() => _observer.Raft.LogBegun(Id);

    /// <summary>Checks that the identity records the log's progress. Otherwise the next start would not notice a lost
    /// log.</summary>
    internal void CheckEpochNoted()
    {
        var isHanging = Math.Max(Host.CheckpointDisk.StalledUntilUs, Host.LogDisk.StalledUntilUs) > _run.World.NowUs;
        var isHeldUp = Core is null || _loop!.IsLogLost || isHanging || Host.CheckpointDisk.IsFull
            || Host.DiskErrors.IsOn;
        if (isHeldUp || LogEpochNoted >= _epochToNote.Epoch)
        {
            _epochToNote = (isHeldUp ? 0 : Core!.Engine.Log.SyncedEpoch, _run.World.NowUs);
        }
        else if (_run.World.NowUs - _epochToNote.SinceUs > NotingUsMax)
        {
            _run.World.Violate("epoch-not-noted", $"node {Id} has synced epoch {_epochToNote.Epoch} of its log, "
                + $"and its identity notes {LogEpochNoted}");
        }
    }

    /// <summary>Notes which batch has the record of a replica's end: the first one after it, unless the log had no room
    /// yet.</summary>
    internal void NoteWritten(long batch)
    {
        for (var i = 0; i < _ending.Count; i++)
        {
            var (group, _, at) = _ending[i];
            if (at <= 0 && batch > -at && !_core!.Engine.IsEnding(group))
            {
                _ending[i] = _ending[i] with { Batch = batch };
            }
        }
    }

    /// <summary>Reports replicas as dead once the record of their end is synced; a crash before that brings them back.
    /// </summary>
    private void TellEnded(long synced)
    {
        for (var i = _ending.Count - 1; i >= 0; i--)
        {
            var (group, replica, batch) = _ending[i];
            if (batch > 0 && batch <= synced)
            {
                _observer.Raft.ReplicaDied(group, replica);
                _ended.Add((group, replica));
                _ending.RemoveAt(i);
            }
        }
    }

    /// <summary>Starts the product, unless it refuses to: then the process ends, and its supervisor tries again.
    /// </summary>
    private void Boot()
    {
        _observer.Raft.NodeStarted(Id, Host.LogDisk.IsReplaced);
        NodeLoop? loop = null;
        if (!TryRun(() => TryOpenLoop(out loop)))
        {
            _hasUnopened = IsDiskTouched;
        }

        if (loop is null)
        {
            return;
        }

        _loop = loop;
        (HasRefused, _hasUnopened) = (false, false);
        _tagWithoutLog = _loop.IsLogLost ? _disk!.Identity.Tag : 0;
        Host.CheckpointDisk.NoteStarted();
        _core = _loop.Core;
        _ending.AddRange(_loop.LostAtStart.Select(lost => (lost.Group, lost.Replica, -_core.Engine.Log.SealedBatch)));
        _core.Engine.ReadyObserver = OnReady;
        _core.Engine.SealObserver = batch => _observer.Raft.BatchSealed(Id, batch, _appendedOf);
        _core.HandoverObserver = OnHandover;
        _core.AppliedObserver = OnApplied;
    }

    private void Refuse(InvalidDataException refused)
    {
        _run.World.Trace($"node {Id} does not start: {refused.Message}");
        if (!IsDiskTouched)
        {
            _run.World.Violate("start-refused", $"no fault touched the disks of node {Id}: {refused.Message}");
        }

        _run.World.Count(NodeCounters.StartsRefused, HasRefused ? 0 : 1);
        HasRefused = true;
        Host.Die();
    }

    private void OnReady(RaftCore raft, RaftReady ready)
    {
        if (_watches.TryGetValue(raft.Group, out var watch))
        {
            _observer.Raft.ReadyTaken(watch, raft, ready);
            _observer.Floods.Stored(raft.Group, ready);
        }
    }

    private IEnumerable<FirstReplica> Formation(NodeIdentity identity)
    {
        foreach (var group in _plan.Groups)
        {
            var configuration = _plan.FirstConfiguration(group);
            var replica = _plan.FirstReplica(group, Id);
            if (configuration.TryGet(replica, out _))
            {
                Invariant.Require(identity.Owns(replica));
                yield return new FirstReplica(group, replica, configuration);
            }
        }
    }
}
