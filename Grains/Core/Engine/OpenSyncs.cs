namespace TimeMachine.Core.Engine;

/// <summary>The batches of the log that are not synced yet, and the time that the disk takes for them.</summary>
internal sealed class OpenSyncs
{
    private readonly Queue<(long Batch, MonoMs SealedAt)> _batches = new();
    private MonoMs _lastEndedAt;
    private long? _longestMs;

    /// <summary>Returns the age of the oldest batch, in ms; null if there is none.</summary>
    public long? OldestMs(MonoMs now) => _batches.TryPeek(out var oldest) ? now - oldest.SealedAt : null;

    /// <summary>Returns the age of the running sync, in ms; null if there is none. A sync begins when the previous one
    /// has ended.</summary>
    public long? OpenMs(MonoMs now) => OldestMs(now) is { } oldestMs ? Math.Min(oldestMs, now - _lastEndedAt) : null;

    public void OnSealed(long batch, MonoMs now) => _batches.Enqueue((batch, now));

    public void OnSynced(long batch, MonoMs endedAt)
    {
        _longestMs = Math.Max(_longestMs ?? 0, OpenMs(endedAt) ?? 0);
        _lastEndedAt = endedAt;
        while (_batches.TryPeek(out var oldest) && oldest.Batch <= batch)
        {
            _batches.Dequeue();
        }
    }

    /// <summary>Returns the longest sync that has ended since the last call, in ms; null if none has.</summary>
    public long? TakeLongestMs()
    {
        var longestMs = _longestMs;
        _longestMs = null;
        return longestMs;
    }
}
