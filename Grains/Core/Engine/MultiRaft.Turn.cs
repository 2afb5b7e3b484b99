using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>The node's clocks at a turn. The due clock and the wall clock are sent to the peers.</summary>
public readonly record struct TurnContext(MonoMs Now, UnixMs DueNow, UnixMs WallNow);

public sealed partial class MultiRaft
{
    /// <summary>The longest time between two turns of a node that rests, in ms.</summary>
    public const int RestMs = 10_000;

    /// <summary>While the log has room, a compaction visits the awake groups, and this many of all in turn.</summary>
    private const int CompactedInTurn = 64;

    /// <summary>After a few writes, a healthy group is quiet again within this many heartbeats.</summary>
    private const int SettlingBeatsMax = 10;

    private const int LonePauseMsMax = 1_000;

    private readonly RaftReady _ready = new();

    /// <summary>When the next turn is due if no input arrives earlier.</summary>
    public MonoMs NextDeadline => MonoMs.Min(
        HasPeers ? _nextHeartbeat : _sealNow + (IsResting ? RestMs : LonePauseMs),
        _earliestDeadline,
        _log.NextDeadline,
        _blocked is null ? MonoMs.Never : _sealNow + BlockedRetryMs);

    /// <summary>Whether this node has exchanged messages with another one since its start.</summary>
    public bool HasPeers => _linkOrder.Count > 0;

    /// <summary>Whether the node may skip the turn that it otherwise runs each second. The node decides that after each
    /// turn.</summary>
    public bool IsResting { get; internal set; }

    /// <summary>Whether the engine has no peers, no unsynced writes and enough disk space.</summary>
    internal bool MayRest => !HasPeers && !HasUnsynced && !IsHostStorageFull && !_log.IsAtReserve;

    /// <summary>The longest time until the next turn of a node without peers. It has no heartbeats to send, but retries
    /// and checks that have no timer need turns. They mostly follow a write, so the pauses double after each.</summary>
    private long LonePauseMs => Math.Min(Math.Max(_sealNow - _lastSealedAt, _options.Raft.HeartbeatMs), LonePauseMsMax);

    /// <summary>Returns a one-line summary of the engine's pending work, for logs and traces.</summary>
    public string Describe()
    {
        var waiting = 0;
        foreach (var link in _linkOrder)
        {
            waiting += link.Waiting.Count;
        }

        return $"touched {_touched.Count}, blocked {_blocked is not null}, waiting appends {waiting}, "
            + $"arrivals {_arrivals.Count}, wanted {_wanted.Count}, log full {_log.IsFull}, "
            + $"reserve {_log.IsAtReserve}, sealed {_lastSealed}, synced {_lastSynced}, "
            + $"notes {_notes.Count}, open records {_hasOpenRecords}";
    }

    /// <summary>Called with each Ready before the engine acts on it. For the simulator's checkers.</summary>
    public Action<RaftCore, RaftReady>? ReadyObserver { get; set; }

    /// <summary>Whether a turn before the next deadline would produce output.</summary>
    public bool HasWork
    {
        get
        {
            var hasInput = _blocked is null && _touched.Count > 0;
            if (hasInput || _mayReadAgain || _arrivals.Count > 0 || _wanted.Count > 0 || _chunkReads.Count > 0)
            {
                return true;
            }

            foreach (var link in _linkOrder)
            {
                if (link.HasOutgoing(_options.PeerUnseenBytesMax))
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Runs one turn. Replaces the output with the results of all inputs since the last turn.</summary>
    public void Advance(in TurnContext turn, EngineOutput output)
    {
        output.Clear();
        _framesUsed = 0;
        Tick(turn.Now);
        SendHeartbeats(turn.Now, turn.DueNow);
        HastenReads(turn.Now);
        Compact(turn.Now);
        Entries.Trim();
        MoveNoted(output);
        EndRetired();
        RequestWaitingReads(output);
        CollectAll(output);
        _chunkReads.MoveTo(output.ChunkReads);
        SealAll(turn.Now, output);
        MaintainLog(turn.Now, output);
        FlushLinks(turn, output);
        RenewRoom();
    }

    private void Tick(MonoMs now)
    {
        if (now < _earliestDeadline && now < _nextHeartbeat)
        {
            return;
        }

        _quiet.Tick(_linkOrder, now);
        var earliest = now + (HasPeers ? _options.Raft.ElectionMaxMs : RestMs);
        foreach (var slot in _quiet.Awake)
        {
            if (slot.Core.NextDeadline <= now)
            {
                slot.Core.Tick(now);
                Touch(slot);
            }

            var next = WakeTimeOf(slot.Core);
            earliest = MonoMs.Min(earliest, next);
        }

        _earliestDeadline = earliest > now ? earliest : now + 1;
    }

    /// <summary>A leader's quorum check waits for the next heartbeat, so that the led groups share one timer.</summary>
    private static MonoMs WakeTimeOf(RaftCore core) =>
        core.Role == RaftRole.Leader && core.TransferTarget == ReplicaId.None ? MonoMs.Never : core.NextDeadline;

    /// <summary>Sends the heartbeats of all led groups together, so that each peer gets one batch.</summary>
    private void SendHeartbeats(MonoMs now, UnixMs dueNow)
    {
        if (now < _nextHeartbeat)
        {
            return;
        }

        _nextHeartbeat = Cadence.Next(now, dueNow, _options.Raft.HeartbeatMs);
        RetrySnapshots(now);
        _quiet.Beat(_linkOrder, now);

        foreach (var slot in _quiet.Awake)
        {
            slot.AwakeBeatCount++;
            if (slot.AwakeBeatCount > SettlingBeatsMax && !slot.Core.Group.IsSystem)
            {
                UnrestCount++;
            }

            if (slot.Core.Role == RaftRole.Leader)
            {
                slot.Core.Heartbeat(now);
                slot.WantsRound = false;
                Touch(slot);
            }
        }
    }

    /// <summary>
    /// Starts a heartbeat round early for waiting reads. A group has one open round at a time. Reads that arrive
    /// meanwhile share the next round, which starts when the open one completes or at the next heartbeat.
    /// </summary>
    private void HastenReads(MonoMs now)
    {
        foreach (var slot in _touched)
        {
            if (slot.WantsRound && !slot.Core.IsRoundOpen)
            {
                slot.WantsRound = false;
                slot.Core.Heartbeat(now, isEarly: true);
            }
        }
    }

    private void MoveNoted(EngineOutput output)
    {
        _wanted.MoveTo(output.ReplicasWanted);
        _readings.MoveTo(output.ClockReadings);
        _arrivals.MoveTo(output.ChunkArrivals);
        _snapshotsEnded.MoveTo(output.SnapshotsEnded);
    }

    private void CollectAll(EngineOutput output)
    {
        ResumeBlocked();
        var kept = 0;
        for (var i = 0; i < _touched.Count; i++)
        {
            var slot = _touched[i];
            if (MustWait(slot))
            {
                slot.Core.DropOldMessages();
                ReportLostLeadership(slot, output);
                _touched[kept++] = slot;
                continue;
            }

            slot.IsTouched = false;
            Collect(slot, output);
        }

        _touched.RemoveRange(kept, _touched.Count - kept);
    }

    private bool MustWait(GroupSlot slot) => _blocked is not null && (_blocked.Slot == slot || slot.Core.HasWrites);

    private void Collect(GroupSlot slot, EngineOutput output)
    {
        var core = slot.Core;
        output.Touched.Add(core.Group);
        if (WakeTimeOf(core) is var wakeTime && wakeTime < _earliestDeadline)
        {
            _earliestDeadline = wakeTime;
        }

        if (!core.HasReady)
        {
            return;
        }

        Entries.Recount(slot);
        core.TakeReady(_ready);
        ReadyObserver?.Invoke(core, _ready);
        Send(slot);
        Persist(slot);
        if (_ready.ApplyFirst <= _ready.ApplyLast)
        {
            output.Applies.Add(new ApplyRange(core.Group, core.Self, _ready.ApplyFirst, _ready.ApplyLast));
        }

        if (_ready.IsLost)
        {
            output.Lost.Add(core.Group);
        }

        foreach (var read in _ready.Reads)
        {
            output.Reads.Add(new GroupRead(core.Group, read.Token, read.ReadIndex, read.IsConfirmed));
        }

        RequestReads(slot, output);
        StartSnapshots(slot);
        ReportRole(slot, output);
    }

    /// <summary>This does not wait for room in the log, because the next leader waits for a report on the claims of
    /// this one.</summary>
    private void ReportLostLeadership(GroupSlot slot, EngineOutput output)
    {
        if (slot.Told.Role == RaftRole.Leader && slot.Core.Role != RaftRole.Leader)
        {
            ReportRole(slot, output);
        }
    }

    private void ReportRole(GroupSlot slot, EngineOutput output)
    {
        var core = slot.Core;
        var change = new RoleChange(core.Group, core.Role, core.Term, core.Leader);
        if (change != slot.Told)
        {
            slot.Told = change;
            UnrestCount++;
            output.RoleChanges.Add(change);
        }
    }

    private void Compact(MonoMs now)
    {
        if (now < _nextCompaction)
        {
            return;
        }

        _nextCompaction = now + _options.CompactionMs;
        var hasRoom = _log.HasRoomForPeers;
        foreach (var slot in _quiet.Awake)
        {
            Compact(slot, hasRoom, now);
        }

        for (var left = hasRoom ? Math.Min(CompactedInTurn, _open.Count) : _open.Count; left > 0; left--)
        {
            _compactedLast = (_compactedLast + 1) % _open.Count;
            Compact(_open[_compactedLast], hasRoom, now);
        }
    }

    private void Compact(GroupSlot slot, bool hasRoom, MonoMs now)
    {
        ReleaseEntries(slot, hasRoom, now);
        var kept = _log.FirstKept(slot.Core.Group);
        if (kept > slot.Core.Log.FirstIndex)
        {
            slot.Core.CompactThrough(kept - 1);
            Entries.Recount(slot);
            Touch(slot);
        }
    }

    /// <summary>Lets the log drop the entries that a checkpoint covers and no active peer needs.</summary>
    private void ReleaseEntries(GroupSlot slot, bool hasRoom, MonoMs now)
    {
        var needed = hasRoom ? slot.Core.NeededAfter(now) : slot.Checkpoint;
        _log.SetCheckpoint(slot.Core.Group, needed < slot.Checkpoint ? needed : slot.Checkpoint);
    }
}
