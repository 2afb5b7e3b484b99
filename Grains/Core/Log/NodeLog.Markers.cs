namespace TimeMachine.Core.Log;

/// <content>An idle marker is an empty batch. It records that the previous batch is synced, so that recovery can
/// distinguish damage in that batch from a torn write.</content>
public sealed partial class NodeLog
{
    /// <summary>The delay of a marker that was requested. It is slightly longer than one step of the claims, so
    /// steady triggering needs no markers.</summary>
    private const long PromptMarkerMs = 20;

    /// <summary>How long after the last sync a marker is due; null if none is wanted.</summary>
    private long? _markerDelayMs;

    /// <summary>The last batch that was sealed when the node began to stop.</summary>
    private long? _batchAtStop;

    /// <summary>When an idle marker is due; <see cref="MonoMs.Never"/> if none is.</summary>
    public MonoMs NextDeadline =>
        _markerDelayMs is { } delayMs && IsMarkerPossible ? _lastSealedAt + delayMs : MonoMs.Never;

    private long PromptDelayMs => Math.Min(PromptMarkerMs, _options.IdleMarkerMs);

    private bool IsSynced => _inFlight.Count == 0 && _open.RecordCount == 0;

    // A marker without room must not be due, or the node's loop would spin. After a start, a marker does not take the
    // last slot, which recycling needs.
    private bool IsMarkerPossible => IsSynced
        && HasRoomBesideFacts(_open.PaddedBytes, EndBytesReserved)
        && HasRoomFor(_open.PaddedBytes, _current is null ? OrdinarySlotsReserved : RewriteSlotsReserved);

    /// <summary>Makes a marker due soon, so that an idle log is synced once more.</summary>
    public void RequestMarker() => _markerDelayMs = PromptDelayMs;

    /// <summary>Seals a marker if one is due. A marker makes no further one due.</summary>
    /// <returns>Whether there is a marker. Write and sync it like any batch.</returns>
    public bool TrySealIdleMarker(MonoMs now, out LogBatch? batch)
    {
        batch = null;
        if (now < NextDeadline)
        {
            return false;
        }

        _markerDelayMs = null;
        _rollCall.Request(now, _ordered.Count);
        batch = SealOpen(now);
        return true;
    }

    /// <summary>Makes sure that a later batch follows those written so far. Call it after each turn of a node that is
    /// about to stop.</summary>
    /// <returns>Whether such a batch is synced, or none is needed or possible.</returns>
    public bool TryMarkEnd()
    {
        _batchAtStop ??= SealedBatch;
        HastenMarker();
        return SyncedBatch > _batchAtStop || (IsSynced && NextDeadline == MonoMs.Never);
    }

    private void HastenMarker()
    {
        if (_markerDelayMs is not null)
        {
            RequestMarker();
        }
    }
}
