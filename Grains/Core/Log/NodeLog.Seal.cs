namespace TimeMachine.Core.Log;

public sealed partial class NodeLog
{
    /// <summary>Closes the open batch and assigns its position. Call it every turn, even if nothing was appended,
    /// because it also drives recycling.</summary>
    /// <returns>The batch to write and sync after all earlier ones; null if there is nothing to write.</returns>
    public LogBatch? Seal(MonoMs now)
    {
        _isRunning = true;
        AddDamageMarks();
        var isOldestMoved = Recycle(now);
        var hasNews = _open.RecordCount > 0 || isOldestMoved;
        AddRollCall(now);
        if (!hasNews && _open.RecordCount == 0)
        {
            return null;
        }

        if (hasNews)
        {
            _markerDelayMs = _options.IdleMarkerMs;
            _rollCall.Request(now, _ordered.Count);
        }
        else
        {
            _rollCall.OnSealed(_open.PaddedBytes);
        }

        _open.HasNews = hasNews;
        return SealOpen(now);
    }

    /// <summary>Reports that all batches up to this one are durable. Their buffers are reused from now on.</summary>
    /// <exception cref="InvariantViolationException">That batch was not sealed.</exception>
    public void OnSynced(long batch, MonoMs now)
    {
        Invariant.Require(batch <= SealedBatch);
        while (_inFlight.TryPeek(out var first) && first.Number <= batch)
        {
            _inFlight.Dequeue();
            _synced = first.End;
            SyncedBatch = first.Number;
            NeededBatch = first.HasNews ? first.Number : NeededBatch;
            ReleaseBelow(first.OldestEpoch);
            _pool.Return(first);
        }

        if (_lastSealedAt < now)
        {
            _lastSealedAt = now;
        }
    }

    private LogBatch SealOpen(MonoMs now)
    {
        var batch = _open;
        var paddedBytes = batch.PaddedBytes;
        var isNewSegment = _current is null || paddedBytes > _current.RoomBytes;
        var segment = isNewSegment ? Roll() : _current!;
        batch.Slot = segment.Slot;
        batch.Number = SealedBatch + 1;
        if (isNewSegment)
        {
            batch.AddSegmentHeader(HeaderOf(segment));
        }

        Build(batch, segment);
        batch.AddWrite(segment.EndOffset);
        segment.EndOffset += paddedBytes;
        segment.WrittenAt = now;
        batch.End = _tail = segment.End;
        SealedBatch = batch.Number;
        _lastSealedAt = now;
        _inFlight.Enqueue(batch);
        _open = _pool.Take();
        return batch;
    }

    // Each segment gets a new epoch, so that old bytes in a reused slot fail their checksums.
    private LogSegment Roll()
    {
        _lastEpoch++;
        _current = new LogSegment(_slots.TakeFree(), _lastEpoch, _tail, _options.SegmentBytes);
        _segments.Add(_current);
        if (_oldestEpoch == 0)
        {
            _oldestEpoch = _current.Epoch;
        }

        return _current;
    }

    private SegmentHeader HeaderOf(LogSegment segment) => new()
    {
        Version = LogFormat.Version,
        LogId = _options.LogId,
        Epoch = segment.Epoch,
        Slot = segment.Slot,
        SegmentBytes = _options.SegmentBytes,
        Previous = segment.Previous,
    };

    private void Build(LogBatch batch, LogSegment segment)
    {
        batch.OldestEpoch = _oldestEpoch;
        var paddedBytes = batch.PaddedBytes;
        batch.EnsureCapacity(paddedBytes);
        var bytes = batch.Bytes[..paddedBytes];
        bytes[batch.Length..].Clear();
        FinishRecords(bytes[..batch.Length], bytes[batch.Length..], segment);
        BatchDirectory.WriteTail(bytes[batch.Length..], batch.RecordCount, segment.Epoch);
        new BatchHeader
        {
            Epoch = segment.Epoch,
            LogId = _options.LogId,
            Number = batch.Number,
            Slot = segment.Slot,
            Bytes = batch.Length + (int)BatchDirectory.BytesFor(batch.RecordCount),
            RecordCount = batch.RecordCount,
            Synced = _synced,
            Previous = segment.Previous,
            OldestEpoch = batch.OldestEpoch,
            Level = Level,
        }.Write(bytes);
    }

    private void FinishRecords(Span<byte> records, Span<byte> directory, LogSegment segment)
    {
        var number = 0;
        for (var at = LogFormat.BatchHeaderBytes; at < records.Length; number++)
        {
            var header = RecordHeader.Parse(records[at..]);
            RecordHeader.Finish(records[at..], header.PayloadLength, segment.Epoch);
            BatchDirectory.WriteEntry(directory, number, header.PayloadLength, header.Group);
            Place(header, new LogPosition(segment.Epoch, segment.EndOffset + at));
            at += header.PaddedBytes;
        }
    }

    // Runs in record order, so the last record for an index wins. Entries that were truncated since are skipped.
    private void Place(in RecordHeader header, LogPosition position)
    {
        if (header.Kind == LogRecordKind.GroupEnd)
        {
            PlaceDead(header.Replica, position.Epoch);
            return;
        }

        if (!_groups.TryGetValue(header.Group.Value, out var log) || log.Replica != header.Replica)
        {
            return;
        }

        switch (header.Kind)
        {
            case LogRecordKind.Entry:
                PlaceEntry(log, header, position);
                break;
            case LogRecordKind.HardState:
                log.HardStateEpoch = position.Epoch;
                break;
            case LogRecordKind.GroupStart:
                if (log.BaseIndex == header.Index)
                {
                    log.StartEpoch = position.Epoch;
                }

                break;
            case LogRecordKind.Damaged:
                log.DamagedEpoch = position.Epoch;
                break;
            default:
                Invariant.Fail("a GroupEnd has no live replica");
                break;
        }
    }

    private static void PlaceEntry(GroupLog log, in RecordHeader header, LogPosition position)
    {
        if (log.Entries.Contains(header.Index))
        {
            var length = LogFormat.RecordHeaderBytes + header.PayloadLength;
            log.Entries[header.Index] = new EntrySpot(position.Epoch, position.Offset, length);
        }
    }

    private void PlaceDead(ReplicaId replica, uint epoch)
    {
        for (var at = _dead.Count - 1; at >= 0; at--)
        {
            if (_dead[at].Replica == replica)
            {
                _dead[at] = _dead[at] with { Epoch = epoch };
                return;
            }
        }
    }
}
