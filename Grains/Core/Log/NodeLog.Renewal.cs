namespace TimeMachine.Core.Log;

// A log recycles only when it needs room, and a reused slot keeps its old bytes behind the new ones. So an idle log
// would keep removed or damaged bytes for ever. A renewal marks every slot as stale, and ends when none is:
//
// 1. A stale slot that is free is overwritten with zeros (TryTakeWipe).
// 2. A stale current segment is closed. The next batch then takes a clean slot.
// 3. Segments are recycled early until no stale slot is in use (IsRenewalDue). Their slots return to step 1.
public sealed partial class NodeLog
{
    private MonoMs _copyFrom;

    /// <summary>Whether a slot may still hold bytes from before <see cref="BeginRenewal"/>.</summary>
    public bool IsRenewing => _slots.HasStale;

    // A free slot may hold a tail that recovery has cut. Its epoch could be used again unless a higher one is synced.
    private bool MayWipe => _open.RecordCount == 0 && _victim is null && _current?.Epoch == _synced.Epoch
        && _slots.FreeCount > OrdinarySlotsReserved + 1 && FreeBytes - _options.UsableBytes >= _options.ReserveBytes;

    /// <summary>Begins a renewal. Until <paramref name="copyFrom"/>, it waits for checkpoints instead of copying live
    /// entries, because the node's thread would have to read them.</summary>
    public void BeginRenewal(MonoMs copyFrom)
    {
        _copyFrom = copyFrom;
        _slots.MarkAllStale();
    }

    /// <summary>Returns whether a group's log is damaged.</summary>
    public bool IsDamaged(GroupId group) => _groups.TryGetValue(group.Value, out var log) && log.IsDamaged;

    /// <summary>Gives up a renewal.</summary>
    public void CancelRenewal() => _slots.ForgetStale();

    /// <summary>Advances a renewal. Report a returned slot with <see cref="OnWiped"/> before the next call.</summary>
    /// <returns>Whether there is a slot to overwrite with zeros.</returns>
    public bool TryTakeWipe(out int slot)
    {
        slot = -1;
        if (!MayWipe)
        {
            return false;
        }

        if (!_slots.TryBeginWipe(out slot) && _slots.IsStale(_current!.Slot))
        {
            _current = null;
            RequestMarker();
        }

        return slot >= 0;
    }

    /// <summary>Reports that a slot's zeros are synced, or that writing them has failed.</summary>
    public void OnWiped(int slot, bool succeeded) => _slots.EndWipe(slot, succeeded);

    /// <summary>Lists the synced part of each segment in use, oldest first.</summary>
    public List<LogLocation> ListSynced() => _segments.FindAll(segment => segment.Epoch <= _synced.Epoch)
        .ConvertAll(segment => new LogLocation(default, default, segment.Epoch, segment.Slot, 0, SyncedEnd(segment)));

    private int SyncedEnd(LogSegment segment) => segment.Epoch == _synced.Epoch ? _synced.Offset : segment.EndOffset;

    private bool IsRenewalDue(MonoMs now) =>
        _slots.HasStale
        && _segments.Exists(segment => _slots.IsStale(segment.Slot))
        && _oldestEpoch <= _segments[0].Epoch
        && (now >= _copyFrom || IsUnneeded(_segments[0], now))
        && CanRecycleOldest;

    private bool IsUnneeded(LogSegment segment, MonoMs now) =>
        now - segment.WrittenAt >= _options.RetainMs && !HasLiveEntries(segment, countMin: 1);
}
