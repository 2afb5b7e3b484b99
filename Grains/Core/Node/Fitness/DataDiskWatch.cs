namespace TimeMachine.Core.Node;

/// <summary>Detects that the node waits for its data disk, and that the disk makes no progress.</summary>
internal sealed class DataDiskWatch(CheckpointPolicy checkpoints)
{
    private const int StallMs = 5_000;
    private MonoMs? _shortSince;
    private MonoMs _fetchesWaitSince;
    private int _fetchCount;

    public bool IsStalled(MonoMs now) =>
        AreCheckpointsStalled(now) || (_fetchCount > 0 && now - _fetchesWaitSince > StallMs);

    /// <summary>Whether a stall keeps all groups of the node from applying, including the system group.</summary>
    public bool StopsAllGroups(MonoMs now) => checkpoints.IsFull && AreCheckpointsStalled(now);

    public void Advance(MonoMs now)
    {
        var isShort = checkpoints.IsShort || checkpoints.IsFull;
        _shortSince = isShort ? _shortSince ?? now : null;
    }

    public void OnFetchBegun(MonoMs now)
    {
        _fetchesWaitSince = _fetchCount == 0 ? now : _fetchesWaitSince;
        _fetchCount++;
    }

    public void OnFetchEnded(MonoMs now)
    {
        _fetchesWaitSince = now;
        _fetchCount--;
    }

    /// <summary>A long checkpoint delays nothing while memory is free.</summary>
    private bool AreCheckpointsStalled(MonoMs now) =>
        _shortSince is { } since && now - since > StallMs && now - checkpoints.LastEndedAt > StallMs;
}
