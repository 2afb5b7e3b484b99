using System.Runtime.InteropServices;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <content>
/// Appends records to the log and tracks their syncs. If a group's records do not fit, later groups with records hold
/// back their output until there is room, which preserves the order. Groups that write nothing continue.
/// </content>
public sealed partial class MultiRaft
{
    private const int RewriteReadsMax = 256;

    /// <summary>The interval at which a blocked append is retried if no input arrives, in ms.</summary>
    private const int BlockedRetryMs = 20;

    private readonly Queue<PersistNote> _notes = new();
    private readonly List<PersistNote> _unsealed = [];
    private readonly List<LogBatch> _sealed = [];
    private PendingRecords? _blocked;
    private PendingRecords _pending = new();
    private bool _hasOpenRecords;
    private long _lastSealed;
    private long _lastSynced;
    private MonoMs _lastSealedAt;

    /// <summary>Called with the number of each batch as it is sealed. For the simulator's checkers.</summary>
    public Action<long>? SealObserver { get; set; }

    internal OpenSyncs Syncs { get; } = new();

    private bool HasUnsynced => _hasOpenRecords || _lastSealed > _lastSynced;

    /// <summary>How long the oldest unsynced batch has been waiting, in ms; 0 if all batches are synced.</summary>
    public long UnsyncedMs(MonoMs now) => Syncs.OldestMs(now) ?? 0;

    /// <summary>The batch that holds, or will hold, the newest record.</summary>
    private long NewestBatch => _hasOpenRecords ? _lastSealed + 1 : _lastSealed;

    private void Persist(GroupSlot slot)
    {
        _pending.Begin(slot, _ready);
        if (!TryPersist(_pending))
        {
            _pending.Messages.AddRange(_ready.MessagesAfterPersist);
            _blocked = _pending;
            _pending = new PendingRecords();
            return;
        }

        foreach (ref readonly var message in CollectionsMarshal.AsSpan(_ready.MessagesAfterPersist))
        {
            SendAfterSync(slot, message);
        }
    }

    private void ResumeBlocked()
    {
        if (_blocked is not { } blocked)
        {
            return;
        }

        if (Slot(blocked.Slot.Core.Group) != blocked.Slot)
        {
            _blocked = null;
            return;
        }

        if (TryPersist(blocked))
        {
            _blocked = null;
            foreach (var message in blocked.Messages)
            {
                SendAfterSync(blocked.Slot, message);
            }
        }
    }

    /// <summary>Appends the records of a Ready. After a lack of room, it resumes where it stopped.</summary>
    private bool TryPersist(PendingRecords pending)
    {
        var core = pending.Slot.Core;
        var hard = pending.HardState;
        if (pending.MustPersistHardState)
        {
            if (!TryAppendHardState(core.Group, hard))
            {
                return false;
            }

            pending.MustPersistHardState = false;
            pending.HasWritten = true;
        }

        var last = LastToWrite(pending);
        for (; pending.Next <= last; pending.Next += 1)
        {
            if (!TryAppendEntry(core, pending.Next))
            {
                return false;
            }

            pending.HasWritten = true;
        }

        if (pending.HasWritten)
        {
            var written = pending.First <= last ? last : core.PersistedIndex;
            _unsealed.Add(new PersistNote(
                0, core.Group, core.Self, written, core.Log.TermAt(written), hard.Term, hard.Vote, pending.Generation));
        }

        return true;
    }

    /// <summary>A snapshot or other entries may have replaced the entries that waited for room. A later Ready contains
    /// the replacement, together with the records that must precede it.</summary>
    private static LogIndex LastToWrite(PendingRecords pending)
    {
        var core = pending.Slot.Core;
        if (pending.First <= core.Log.SnapshotIndex)
        {
            return pending.First - 1;
        }

        return pending.Last < core.HandedToPersist ? pending.Last : core.HandedToPersist;
    }

    private bool TryAppendEntry(RaftCore core, LogIndex index)
    {
        var isThere = core.Log.TryGet(index, out var entry);
        Invariant.Require(isThere);
        var status = _log.AppendEntry(core.Group, index, entry.Term, (byte)entry.Kind, entry.Payload.Span);
        if (status == LogAppendStatus.BatchFull)
        {
            Seal(_sealNow);
            status = _log.AppendEntry(core.Group, index, entry.Term, (byte)entry.Kind, entry.Payload.Span);
        }

        Invariant.Require(status != LogAppendStatus.TooLarge);
        _hasOpenRecords |= status == LogAppendStatus.Appended;
        return status == LogAppendStatus.Appended;
    }

    private bool TryAppendHardState(GroupId group, HardState hard) =>
        TryAppend(() => _log.AppendHardState(group, hard.Term, hard.Vote, hard.Commit));

    /// <summary>Appends a rare record; a full batch is sealed first.</summary>
    private bool TryAppend(Func<LogAppendStatus> append)
    {
        var status = append();
        if (status == LogAppendStatus.BatchFull)
        {
            Seal(_sealNow);
            status = append();
        }

        Invariant.Require(status != LogAppendStatus.TooLarge);
        _hasOpenRecords |= status == LogAppendStatus.Appended;
        return status == LogAppendStatus.Appended;
    }

    private MonoMs _sealNow;

    private void Seal(MonoMs now)
    {
        var batch = _log.Seal(now);
        Invariant.Require(batch is not null || !_hasOpenRecords);
        if (batch is null)
        {
            return;
        }

        _hasOpenRecords = false;
        OnSealed(batch, now);
        foreach (var note in _unsealed)
        {
            _notes.Enqueue(note with { Batch = batch.Number });
        }

        _unsealed.Clear();
    }

    private void OnSealed(LogBatch batch, MonoMs now)
    {
        _lastSealed = batch.Number;
        _lastSealedAt = now;
        _sealed.Add(batch);
        Syncs.OnSealed(batch.Number, now);
        SealObserver?.Invoke(batch.Number);
    }

    private void SealAll(MonoMs now, EngineOutput output)
    {
        _sealNow = now;
        Seal(now);
        if (_sealed.Count == 0 && now >= _log.NextDeadline && _log.TrySealIdleMarker(now, out var marker))
        {
            Invariant.Require(marker is not null);
            OnSealed(marker, now);
        }

        _sealed.MoveTo(output.Logs);
    }

    private void MaintainLog(MonoMs now, EngineOutput output)
    {
        while (_log.TryTakePrepare(now, out var prepare))
        {
            output.Prepares.Add(prepare);
        }

        _log.TakeRewriteReads(RewriteReadsMax, output.RewriteReads);
    }

    private readonly record struct PersistNote(
        long Batch,
        GroupId Group,
        ReplicaId Replica,
        LogIndex LastIndex,
        Term LastTerm,
        Term Term,
        ReplicaId Vote,
        long Generation);

    /// <summary>The records of one Ready that must be written.</summary>
    private sealed class PendingRecords
    {
        public GroupSlot Slot { get; private set; } = null!;

        public LogIndex First { get; private set; }

        public LogIndex Next { get; set; }

        public LogIndex Last { get; private set; }

        public HardState HardState { get; private set; }

        public long Generation { get; private set; }

        public bool MustPersistHardState { get; set; }

        public bool HasWritten { get; set; }

        public List<RaftMessage> Messages { get; } = [];

        public void Begin(GroupSlot slot, RaftReady ready)
        {
            Slot = slot;
            First = ready.PersistFirst;
            Next = ready.PersistFirst;
            Last = ready.PersistLast;
            HardState = ready.HardState;
            Generation = ready.Generation;
            MustPersistHardState = ready.MustPersistHardState;
            HasWritten = false;
        }
    }
}
