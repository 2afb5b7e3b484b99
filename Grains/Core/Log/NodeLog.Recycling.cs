namespace TimeMachine.Core.Log;

// Recycling frees the oldest segment, the victim, so that its file (a slot) can hold a new segment with a higher epoch.
// The victim may hold the only copy of a live fact: a replica's hard state, GroupStart or damage mark, a dead replica
// id, or an entry that no checkpoint covers. These facts are first copied to the head of the log:
//
// 1. Seal picks the victim when free slots are short (IsRecyclingDue). The victim must be fully synced. It must also
//    be past its retention, unless no slot can be allocated. Only one segment is recycled at a time.
// 2. Checkpointed entries in the victim are dropped by moving their group's base, so a lagging peer cannot pin the
//    log. The other entries are queued for rewriting (CollectRewrites). A later checkpoint repeats this step.
// 3. The caller reads the queued entries from disk (TakeRewriteReads, OnRewriteRead). Those that are still live are
//    appended with the origin Rewrite, because recovery treats a new entry as a truncation of all that follow it.
// 4. Each Seal also rewrites some of the other facts from memory (AddFactsOf).
// 5. When no fact is left, the next batch header records a higher oldest epoch (Recycle). Recovery ignores all
//    segments below that epoch.
// 6. The slot is freed only after that batch is synced (OnSynced, ReleaseBelow).
//
// If the slot were freed in step 5, a crash could keep a new write to the slot and lose the copies. A replica would
// then lose acknowledged entries or its vote. NodeLogRecyclingTests checks this order, and the simulator's rules
// disk-term, disk-vote and disk-log check for lost facts. NodeLog.Space.cs reserves the room for the copies.
public sealed partial class NodeLog
{
    /// <summary>A segment with many live entries is kept for this multiple of the retained bytes. Checkpoints usually
    /// cover them meanwhile. Otherwise the node's thread must read each entry, which delays jobs.</summary>
    private const int LiveRetentionFactor = 3;

    private const int ManyLiveEntries = 16;
    private readonly List<LogLocation> _rewrites = [];
    private LogSegment? _victim;
    private int _readsOutstanding;
    private bool _hasSeenDamage;

    /// <summary>The slot of the segment that is being recycled; -1 for none.</summary>
    public int RecyclingSlot => _victim?.Slot ?? -1;

    private bool CanRecycleOldest
    {
        get
        {
            if (_segments.Count < 2 || _segments[0].End > _synced || _segments[0] == _current)
            {
                return false;
            }

            return IsHalfGarbage || LagBytesIn(_segments[0].Epoch) <= _options.UsableBytes / 4;
        }
    }

    /// <summary>Adds up to <paramref name="countMax"/> locations of entries that recycling must copy, and returns their
    /// number. Read each and pass its bytes to <see cref="OnRewriteRead"/> before a later <see cref="Seal"/>.</summary>
    public int TakeRewriteReads(int countMax, List<LogLocation> into)
    {
        var count = 0;
        while (count < countMax && _rewrites.Count > 0)
        {
            var location = _rewrites[^1];
            _rewrites.RemoveAt(_rewrites.Count - 1);
            if (IsLive(location))
            {
                into.Add(location);
                _readsOutstanding++;
                count++;
            }
        }

        return count;
    }

    /// <summary>Completes a read from <see cref="TakeRewriteReads"/> by copying the entry to the open batch.</summary>
    /// <returns>False if the bytes are corrupt. The group is then damaged and must be ended.</returns>
    /// <exception cref="InvariantViolationException">No read is outstanding.</exception>
    public bool OnRewriteRead(in LogLocation location, ReadOnlyMemory<byte> bytes)
    {
        Invariant.Require(_readsOutstanding > 0);
        _readsOutstanding--;
        if (!IsLive(location))
        {
            return true;
        }

        var log = Find(location.Group);
        if (!LogRecordReader.TryRead(bytes, location, out var entry))
        {
            log.Lose(location.Index);
            _hasSeenDamage = true;
            return false;
        }

        var header = NewRecord(log, LogRecordKind.Entry) with
        {
            Index = entry.Index,
            Term = entry.Term,
            EntryKind = entry.Kind,
            Origin = LogRecordOrigin.Rewrite,
        };
        if (HasRoomBesideFacts(_open.PaddedBytesWith(entry.Payload.Length), EndBytesReserved)
            && TryAddNumbered(log, header, entry.Payload.Span) == LogAppendStatus.Appended)
        {
            log.Entries[entry.Index] = new EntrySpot(0, 0, location.Length);
        }
        else
        {
            _rewrites.Add(location);
        }

        return true;
    }

    private bool IsLive(in LogLocation location) =>
        _groups.TryGetValue(location.Group.Value, out var log)
        && log.Entries.Contains(location.Index)
        && log.Entries[location.Index] == new EntrySpot(location.Epoch, location.Offset, location.Length);

    // Returns whether the oldest epoch moved. A batch must record that before the slot may be reused.
    private bool Recycle(MonoMs now)
    {
        if (_victim is null && (IsRecyclingDue(now) || IsRenewalDue(now)))
        {
            BeginRecycling(_segments[0]);
        }

        var isDone = _victim is not null && AddFactsOf(_victim) && _rewrites.Count == 0 && _readsOutstanding == 0;
        if (!isDone || !HasRoomFor(_open.PaddedBytes, RewriteSlotsReserved))
        {
            // Recycling ends only when there is also room for the batch that records the new oldest epoch.
            return false;
        }

        _oldestEpoch = _segments[1].Epoch;
        _victim = null;
        return true;
    }

    private bool IsRecyclingDue(MonoMs now) =>
        NeedsFreeSlot
        && CanRecycleOldest
        && _oldestEpoch <= _segments[0].Epoch
        && (IsPastRetention(now) || !CanAllocate);

    private bool IsPastRetention(MonoMs now)
    {
        var bytesBehind = (_segments.Count - 1) * (long)_options.SegmentBytes;
        return (bytesBehind >= _options.RetainBytes || now - _segments[0].WrittenAt >= _options.RetainMs)
            && (bytesBehind / LiveRetentionFactor >= _options.RetainBytes || !HasLiveEntries(_segments[0]))
            && !KeepsDamage;
    }

    // An estimate: it assumes that each group's entries are stored in index order.
    private bool HasLiveEntries(LogSegment segment, int countMin = ManyLiveEntries)
    {
        foreach (var log in _ordered)
        {
            var index = log.Checkpoint + countMin;
            if (log.Entries.Contains(index) && log.Entries[index].Epoch == segment.Epoch)
            {
                return true;
            }
        }

        return false;
    }

    private void BeginRecycling(LogSegment victim)
    {
        _victim = victim;
        _rewrites.Clear();
        foreach (var log in _ordered)
        {
            CollectRewrites(log, victim);
        }
    }

    private void CollectRewrites(GroupLog log, LogSegment victim)
    {
        var last = log.Entries.Last;
        var baseIndex = log.BaseIndex;
        for (var index = log.Entries.First; index <= last; index += 1)
        {
            var spot = log.Entries[index];
            if (spot.Epoch != victim.Epoch)
            {
                continue;
            }

            if (index <= log.Checkpoint)
            {
                baseIndex = index;
            }
            else
            {
                _rewrites.Add(
                    new LogLocation(log.Group, index, spot.Epoch, victim.Slot, spot.Offset, spot.Length));
            }
        }

        if (baseIndex > log.BaseIndex)
        {
            log.MoveBase(baseIndex);
        }
    }

    // Returns whether all facts of this and older segments, other than entries, have been rewritten.
    private bool AddFactsOf(LogSegment victim)
    {
        var bytesMax = _open.Length + _options.RewriteBytesMax;
        foreach (var log in _ordered)
        {
            if (_open.Length > bytesMax || !AddFactsOf(log, victim.Epoch))
            {
                return false;
            }
        }

        for (var at = 0; at < _dead.Count; at++)
        {
            if (_dead[at].Epoch <= victim.Epoch && (_open.Length > bytesMax || !AddDeadAgain(at)))
            {
                return false;
            }
        }

        return true;
    }

    private bool AddFactsOf(GroupLog log, uint epoch)
    {
        if (log.IsDamaged)
        {
            return log.DamagedEpoch > epoch || AddDamageMark(log);
        }

        if (log.StartEpoch <= epoch && !AddStartAgain(log))
        {
            return false;
        }

        return !log.HasHardState || log.HardStateEpoch > epoch || AddHardStateAgain(log);
    }

    private bool AddStartAgain(GroupLog log)
    {
        var status = AddStart(log, log.BaseIndex, log.BaseTerm, log.BaseConfiguration, LogRecordOrigin.Rewrite);
        if (status == LogAppendStatus.Appended)
        {
            log.StartEpoch = GroupLog.InOpenBatch;
        }

        return status == LogAppendStatus.Appended;
    }

    private bool AddHardStateAgain(GroupLog log)
    {
        var status = AddHardState(log, log.Term, log.Vote, log.Commit, LogRecordOrigin.Rewrite);
        if (status == LogAppendStatus.Appended)
        {
            log.HardStateEpoch = GroupLog.InOpenBatch;
        }

        return status == LogAppendStatus.Appended;
    }

    private bool AddDeadAgain(int at)
    {
        var dead = _dead[at];
        var header = new RecordHeader
        {
            Group = dead.Group,
            Replica = dead.Replica,
            Kind = LogRecordKind.GroupEnd,
            Origin = LogRecordOrigin.Rewrite,
        };
        var isAdded = TryAdd(header, [], RewriteSlotsReserved) == LogAppendStatus.Appended;
        _dead[at] = isAdded ? dead with { Epoch = GroupLog.InOpenBatch } : dead;
        return isAdded;
    }

    private void AddDamageMarks()
    {
        if (!_hasSeenDamage)
        {
            return;
        }

        foreach (var log in _ordered)
        {
            if (log.IsDamaged && log.DamagedEpoch == 0 && !AddDamageMark(log))
            {
                return;
            }
        }
    }

    private bool AddDamageMark(GroupLog log)
    {
        var header = NewRecord(log, LogRecordKind.Damaged) with { Index = log.DamagedLast };
        var status = TryAddNumbered(log, header, []);
        if (status == LogAppendStatus.Appended)
        {
            log.DamagedEpoch = GroupLog.InOpenBatch;
        }

        return status == LogAppendStatus.Appended;
    }

    // A slot may be overwritten only after a synced batch has recorded that its segment is obsolete.
    private void ReleaseBelow(uint oldestEpoch)
    {
        while (_segments[0].Epoch < oldestEpoch)
        {
            _slots.Release(_segments[0].Slot, _segments[0].IsWhole);
            _segments.RemoveAt(0);
        }
    }

    private long LagBytesIn(uint epoch)
    {
        var bytes = 0L;
        foreach (var log in _ordered)
        {
            for (var index = log.Checkpoint + 1; index <= log.Entries.Last; index += 1)
            {
                bytes += log.Entries[index].Epoch == epoch ? log.Entries[index].Length : 0;
            }
        }

        return bytes;
    }
}
