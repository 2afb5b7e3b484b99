namespace TimeMachine.Core.Log;

public sealed partial class NodeLog
{
    // Slots allowed above the maximum when a crash left no free slot. Without one, the log could not recycle.
    private const int SpareSlots = 4;

    // Room in the last slot for ending a group that has live entries. Like a checkpoint, that can unblock a full log.
    private const int EndBytesReserved = LogFormat.BlockBytes;

    // Stays set until an allocation succeeds. If a pending retry counted as room, new work would use the reserve.
    private bool _hasPrepareFailed;
    private MonoMs _prepareFailedAt;

    /// <summary>An estimate of the bytes that can still be appended: free slots, unallocated slots, and the space that
    /// recycling would free. It grows when checkpoints advance.</summary>
    public long FreeBytes
    {
        get
        {
            var unallocated = _hasPrepareFailed ? 0 : Math.Max(0, _options.SlotsMax - _slots.AllocatedCount);
            var slots = _slots.FreeCount + unallocated - OrdinarySlotsReserved;
            var rest = _current is null ? 0 : _options.SegmentBytes - _current.EndOffset;
            var reclaimable = Math.Max(0, Math.Min(ClosedBytes, LiveBytesMax) - TotalLagBytes);
            return Math.Max(0, (slots * (long)_options.UsableBytes) + rest + reclaimable);
        }
    }

    /// <summary>Whether new work must be refused: the free bytes are below the reserve, the log is full, or little room
    /// is left for entries.</summary>
    public bool IsAtReserve => FreeBytes < _options.ReserveBytes || IsFull || EntryRoomBytes < EntryReserveBytes;

    /// <summary>Whether no slot is free for ordinary records, and none can be allocated or recycled (storage_full).
    /// This ends when a checkpoint advances, a group is ended, or an allocation succeeds.</summary>
    public bool IsFull =>
        _slots.FreeCount <= OrdinarySlotsReserved
        && (_slots.Preparing < 0 || _hasPrepareFailed)
        && !CanAllocate
        && (_slots.FreeCount == 0 || (_victim is null && !CanRecycleOldest));

    /// <summary>Whether checkpointed entries may be kept for peers. They use room that new work needs.</summary>
    public bool HasRoomForPeers => !IsAtReserve && TotalLagBytes <= LiveBytesMax / 2;

    /// <summary>The size of all groups' entries after their checkpoints.</summary>
    public long TotalLagBytes => _lag.Value;

    /// <summary>How many bytes of entries the log still accepts. If entries without a checkpoint filled more than half
    /// of the log, it could not be recycled, and there would be no room for votes.</summary>
    public long EntryRoomBytes => EntryBytesMax - TotalLagBytes;

    /// <summary>The part of the entry room that a leader reserves for entries from other leaders. Without it, entries
    /// that a new leader must commit first might find no room on any follower.</summary>
    public long EntryRoomKeptBytes => EntryBytesMax / 8;

    /// <summary>The room that is reserved for entries without commands, such as a new leader's first entry.</summary>
    public long EmptyEntryRoomBytes => EntryBytesMax / 32;

    // Claims and outcomes need room after new work is refused.
    private long EntryReserveBytes => Math.Min(_options.ReserveBytes, EntryBytesMax / 4);

    // A full disk does not lower this limit, because cancels and outcomes then use the reserve.
    private long EntryBytesMax => Math.Max(_options.SlotsMax, _slots.AllocatedCount) * (long)_options.UsableBytes / 2;

    // Recycling gains nothing if it mostly copies live bytes, so at least half of all slots must be garbage.
    private bool IsHalfGarbage => TotalLagBytes <= LiveBytesMax;

    private long LiveBytesMax
    {
        get
        {
            var allocated = _slots.AllocatedCount - (_slots.Preparing < 0 ? 0 : 1);
            var slots = _hasPrepareFailed ? allocated : Math.Max(_options.SlotsMax, allocated);
            return slots * (long)_options.UsableBytes / 2;
        }
    }

    private bool NeedsFreeSlot => _slots.FreeCount < _options.FreeSlots + OrdinarySlotsReserved;

    private bool CanAllocate => !_hasPrepareFailed && _slots.AllocatedCount < SlotsLimit;

    // A start without a free slot always gets one. Each process that is killed while it recycles uses up a slot.
    private int SlotsLimit => (_slots.FreeCount, _current) switch
    {
        (0, null) => Math.Max(_slots.AllocatedCount + 1, _options.SlotsMax),
        (0, _) => _options.SlotsMax + SpareSlots,
        _ => _options.SlotsMax,
    };

    /// <summary>Returns a slot to preallocate, which another thread may do while batches are written. Report it with
    /// <see cref="OnPrepared"/> before the next call. At startup, repeat until this returns false.</summary>
    public bool TryTakePrepare(MonoMs now, out LogOperation prepare)
    {
        prepare = default;
        var isTooSoon = _hasPrepareFailed && now - _prepareFailedAt < _options.PrepareRetryMs;
        var isOfNoUse = !NeedsFreeSlot || _slots.AllocatedCount >= SlotsLimit
            || (!_hasPrepareFailed && IsRecyclingEnough(now));
        if (_slots.Preparing >= 0 || isTooSoon || isOfNoUse)
        {
            return false;
        }

        prepare = new LogOperation(LogOperationKind.Prepare, _slots.BeginPrepare(), 0, default);
        return true;
    }

    /// <summary>Returns a slot to preallocate, even above the maximum. A start needs it to write to a full log,
    /// because only a running node recycles. Report it with <see cref="OnPrepared"/>.</summary>
    /// <returns>False if the last allocation has failed.</returns>
    public bool TryTakeSpare(out int slot)
    {
        slot = _hasPrepareFailed ? -1 : _slots.BeginPrepare();
        return !_hasPrepareFailed;
    }

    /// <summary>Reports that a slot is fully allocated and durable, or that the disk had no room for it.</summary>
    /// <exception cref="InvariantViolationException">This slot was not requested.</exception>
    public void OnPrepared(int slot, bool succeeded, MonoMs now)
    {
        _slots.EndPrepare(slot, succeeded);
        (_hasPrepareFailed, _prepareFailedAt) = (!succeeded, now);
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

        var fitsInCurrent = _current is not null && _current.EndOffset + paddedBytes <= _options.SegmentBytes;
        return fitsInCurrent || _slots.FreeCount > slotsReserved;
    }

    // Rewritten entries, GroupEnd records and idle markers must leave room in the last slot for the other facts. If a
    // checkpoint covers the remaining entries, those facts are all that recycling still has to write.
    private bool HasRoomBesideFacts(int paddedBytes, int bytesReserved) =>
        _slots.FreeCount > 0
        || _current is null
        || _options.SegmentBytes - _current.EndOffset >= paddedBytes + FactBytesMax + bytesReserved;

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
