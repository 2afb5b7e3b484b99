namespace TimeMachine.Core.Log;

public sealed partial class NodeLog
{
    internal void Restore(in RestorePoint point, RecoveryReplay replay)
    {
        var plan = point.Plan;
        _lastEpoch = point.HighestEpoch;
        _oldestEpoch = plan.OldestEpoch;
        _tail = _synced = plan.Tail;
        SealedBatch = SyncedBatch = NeededBatch = plan.LastBatch;
        _lastSealedAt = point.Now;
        RestoreSegments(point);
        foreach (var group in replay.Groups)
        {
            Add(group.ToLog());
        }

        foreach (var dead in replay.Dead)
        {
            AddDead(dead);
        }

        // No batch records yet that the recovered tail is synced. The next marker or batch will.
        _markerDelayMs = _segments.Count > 0 ? PromptDelayMs : null;
    }

    private void RestoreSegments(in RestorePoint point)
    {
        // A file with a bad sector is allocated again before its next use, like a truncated one.
        var whole = new HashSet<int>();
        foreach (var image in point.Images)
        {
            if (image.Bytes.Length >= _options.SegmentBytes && image.BadSectors.Count == 0)
            {
                whole.Add(image.Slot);
            }
        }

        var used = new HashSet<int>();
        foreach (var found in point.Plan.Segments)
        {
            used.Add(found.Slot);
            _segments.Add(new LogSegment(found.Slot, found.Epoch, found.Previous, _options.SegmentBytes)
            {
                EndOffset = found.Epoch == _tail.Epoch ? _tail.Offset : found.Limit,
                WrittenAt = point.Now,
                IsWhole = whole.Contains(found.Slot),
            });
            _slots.AddFound(found.Slot, isInUse: true);
        }

        foreach (var image in point.Images)
        {
            if (whole.Contains(image.Slot) && !used.Contains(image.Slot))
            {
                _slots.AddFound(image.Slot, isInUse: false);
            }
        }
    }
}
