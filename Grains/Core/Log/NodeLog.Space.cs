namespace TimeMachine.Core.Log;

// Only a checkpoint frees an entry, and only a commit allows a checkpoint. A commit may need new records on this node:
// a vote, or more entries. If the log refused these at its configured size, the group could wait for ever. So the
// configured size limits new work (EntryRoomBytes), and the log exceeds it in two cases (ADR 0035):
//
// 1. Live entries fill almost half of it. The limit grows with them (SlotsAllowed), so that recycling gains room.
// 2. Recycling has taken the last free slot, and its copies may not fit there. The log allocates a spare slot.
//
// Ordinary records leave the spare slots free. Otherwise the log would grow each time that it is nearly full.
public sealed partial class NodeLog
{
    // How many of the slots above the limit are kept free for recycling.
    private const int SpareSlotsMax = 4;

    // Besides the slots for live entries, a log needs the current slot and a free one.
    private const int WorkingSlots = 2;

    // Room in the last slot for ending a group that has live entries. Like a checkpoint, that can unblock a full log.
    private const int EndBytesReserved = LogFormat.BlockBytes;

    // Stays set until an allocation succeeds. If a pending retry counted as room, new work would use the reserve.
    private bool _hasPrepareFailed;
    private MonoMs _prepareFailedAt;

    // Set by the first Seal. A start seals only if its records fill a whole batch.
    private bool _isRunning;

    /// <summary>An estimate of the bytes that can still be appended: free slots, unallocated slots, and the space that
    /// recycling would free. It grows when checkpoints advance.</summary>
    public long FreeBytes
    {
        get
        {
            var unallocated = _hasPrepareFailed ? 0 : Math.Max(0, SlotsAllowed - _slots.AllocatedCount);
            var slots = _slots.FreeCount + unallocated - OrdinarySlotsReserved;
            var rest = _current is null ? 0 : _current.RoomBytes;
            var reclaimable = Math.Max(0, Math.Min(ClosedBytes, LiveBytesMax) - TotalLagBytes);
            return Math.Max(0, (slots * (long)_options.UsableBytes) + rest + reclaimable);
        }
    }

    /// <summary>Whether new work must be refused: the free bytes are below the reserve, the log is full, little room
    /// is left for entries, or the log must grow and cannot.</summary>
    public bool IsAtReserve => FreeBytes < _options.ReserveBytes || IsFull || NewWorkRoomBytes < 0 || LacksRoomToGrow;

    /// <summary>Whether no slot is free for ordinary records, and none can be allocated or recycled (storage_full).
    /// This ends when a checkpoint advances, a group is ended, or an allocation succeeds.</summary>
    public bool IsFull =>
        _slots.FreeCount <= OrdinarySlotsReserved
        && (_slots.Preparing < 0 || _hasPrepareFailed)
        && !CanAllocate
        && (_slots.FreeCount == 0 || (_victim is null && !CanRecycleOldest));

    /// <summary>Whether checkpointed entries may be kept for peers. They use room that new work needs.</summary>
    public bool HasRoomForPeers => !IsAtReserve && TotalLagBytes <= Math.Min(LiveBytesMax, EntryBytesMax) / 2;

    /// <summary>The size of all groups' entries after their checkpoints.</summary>
    public long TotalLagBytes => _lag.Value;

    /// <summary>How many more bytes of entries fit into the log at its configured size. Entries without a checkpoint
    /// may fill half of it. The value is negative if they have exceeded that, and the log then grows.</summary>
    public long EntryRoomBytes => EntryBytesMax - TotalLagBytes;

    /// <summary>The entry room above the reserve, in bytes. New work is refused while it is negative.</summary>
    public long NewWorkRoomBytes => EntryRoomBytes - EntryReserveBytes;

    /// <summary>The part of the entry room, in bytes, that a leader leaves for entries from other leaders.</summary>
    public long EntryRoomKeptBytes => EntryBytesMax / 8;

    /// <summary>The room that is reserved for entries without commands, such as a new leader's first entry.</summary>
    public long EmptyEntryRoomBytes => EntryBytesMax / 32;

    /// <summary>Whether live entries fill at most half of the slots that the log has or can allocate. Otherwise the
    /// disk is full, and recycling would gain almost nothing.</summary>
    public bool IsHalfGarbage => TotalLagBytes <= LiveBytesMax;

    // Claims and outcomes need room after new work is refused. A leader may not use the kept room, so the reserve is
    // added to it. Otherwise the leader could refuse claims while the log does not yet ask for a checkpoint.
    private long EntryReserveBytes => EntryRoomKeptBytes + Math.Min(_options.ReserveBytes, EntryRoomKeptBytes);

    // A full disk does not lower this limit, because cancels and outcomes then use the reserve.
    private long EntryBytesMax => _options.SlotsMax * (long)_fullOptions.UsableBytes / 2;

    private long LiveBytesMax
    {
        get
        {
            var allocated = _slots.AllocatedCount - Math.Max(SpareCount, _slots.Preparing < 0 ? 0 : 1);
            var slots = _hasPrepareFailed ? allocated : Math.Max(SlotsAllowed, allocated);
            return slots * (long)_options.UsableBytes / 2;
        }
    }

    private bool NeedsFreeSlot => _slots.FreeCount < _options.FreeSlots + OrdinarySlotsReserved;

    private bool CanAllocate => !_hasPrepareFailed && MayGrow;

    private bool MayGrow => (_slots.FreeCount == 0 || _slots.AllocatedCount < SlotsAllowed) && HasSlotNumber;

    // Recovery would not read a slot with a higher number.
    private bool HasSlotNumber => _slots.AllocatedCount < LogRecovery.SlotsLimit;

    // During the start, checkpoints are not yet known, so all entries appear to be live.
    private int SlotsAllowed => _isRunning ? Math.Max(_options.SlotsMax, SlotsForLiveBytes) : _options.SlotsMax;

    // In the worst case, each entry with its headers is just over half a segment, so each needs its own slot.
    private int SlotsForLiveBytes
    {
        get
        {
            var bytesMin = (_options.UsableBytes / 2) - LogFormat.BatchOverheadBytes - LogFormat.RecordOverheadBytes;
            return (int)((TotalLagBytes + bytesMin - 1) / bytesMin) + WorkingSlots;
        }
    }

    // Nothing is recycled during the start, so no spare slots are reserved then.
    private int SpareCount => _isRunning ? Math.Clamp(_slots.AllocatedCount - SlotsAllowed, 0, SpareSlotsMax) : 0;

    // The last free slot is reserved for recycling and GroupEnd records. Without it, a full log could never recycle.
    private int OrdinarySlotsReserved => 1 + SpareCount;

    /// <summary>Returns a slot to preallocate, which another thread may do while batches are written. Report it with
    /// <see cref="OnPrepared"/> before the next call. At startup, repeat until this returns false.</summary>
    public bool TryTakePrepare(MonoMs now, out LogOperation prepare)
    {
        prepare = default;
        var isTooSoon = _hasPrepareFailed && now - _prepareFailedAt < _options.PrepareRetryMs;
        var isNeeded = _hasPrepareFailed ? NeedsFreeSlot || !IsHalfGarbage : NeedsFreeSlot && !IsRecyclingEnough(now);
        if (_slots.Preparing >= 0 || isTooSoon || !isNeeded || !MayGrow || IsGrowthNext)
        {
            return false;
        }

        prepare = new LogOperation(LogOperationKind.Prepare, _slots.BeginPrepare(), 0, default);
        return true;
    }

    /// <summary>Returns a slot to preallocate, even above the maximum. A start needs it to write to a full log,
    /// because only a running node recycles. Report it with <see cref="OnPrepared"/>.</summary>
    /// <returns>False if the last allocation has failed, or if all slot numbers are in use.</returns>
    public bool TryTakeSpare(out int slot)
    {
        slot = !_hasPrepareFailed && HasSlotNumber ? _slots.BeginPrepare() : -1;
        return slot >= 0;
    }

    /// <summary>Reports that a slot is fully allocated and durable, or that the disk had no room for it.</summary>
    /// <exception cref="InvariantViolationException">This slot was not requested.</exception>
    public void OnPrepared(int slot, bool succeeded, MonoMs now)
    {
        _slots.EndPrepare(slot, succeeded);
        _hasPrepareFailed = !succeeded;
        _prepareFailedAt = now;
    }

    // Without reserved slots, a full log could neither recycle nor restart. The last slot receives the live facts of
    // the oldest segment, and accepts no ordinary record until all of them are copied.
    private bool HasRoomFor(int paddedBytes, int slotsReserved)
    {
        var isForRewritesOnly = _rewrites.Count > 0 || _readsOutstanding > 0;
        var slotsKept = isForRewritesOnly && slotsReserved > 0 ? slotsReserved + 1 : slotsReserved;
        if (_slots.FreeCount < slotsKept)
        {
            return false;
        }

        var fitsInCurrent = _current is not null && paddedBytes <= _current.RoomBytes;
        return fitsInCurrent || _slots.FreeCount > slotsReserved;
    }

    // Rewritten entries, GroupEnd records and idle markers must leave room in the last slot for the other facts. If a
    // checkpoint covers the remaining entries, those facts are all that recycling still has to write.
    private bool HasRoomBesideFacts(int paddedBytes, int bytesReserved) =>
        _slots.FreeCount > 0
        || _current is null
        || _current.RoomBytes >= paddedBytes + FactBytesMax + bytesReserved;

    // Includes the GroupStart of each group with live entries, because a checkpoint may move its base.
    private int FactBytesMax
    {
        get
        {
            var oldest = _segments[0].Epoch;
            var bytes = LogFormat.BatchHeaderBytes + LogFormat.DirectoryTailBytes;
            foreach (var log in _ordered)
            {
                var hasStart = log.StartEpoch <= oldest || log.LagBytes > 0;
                bytes += hasStart ? LogFormat.RecordOverheadBytes + log.ConfigurationBytesMax : 0;
                var hasHardState = log.HasHardState && log.HardStateEpoch <= oldest;
                bytes += hasHardState ? LogFormat.RecordOverheadBytes + VoteBytes : 0;
            }

            foreach (var dead in _dead)
            {
                bytes += dead.Epoch <= oldest ? LogFormat.RecordOverheadBytes : 0;
            }

            var batchesMore = bytes / _options.RewriteBytesMax;
            return LogFormat.RoundToBlock(bytes + (batchesMore * LogFormat.BatchOverheadBytes));
        }
    }

    // The reserve may lack one slot while a log with few live bytes is recycled. Otherwise a slot is allocated: space
    // that may be freed later is not a reserve, and only an attempt to allocate shows that the disk is full.
    private bool IsRecyclingEnough(MonoMs now) =>
        _slots.FreeCount >= _options.FreeSlots
        && TotalLagBytes <= ClosedBytes / 2
        && (_victim is not null || (CanRecycleOldest && IsPastRetention(now)));

    private long ClosedBytes => Math.Max(0, _segments.Count - 1) * (long)_options.UsableBytes;
}
