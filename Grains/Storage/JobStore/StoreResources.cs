namespace TimeMachine.Storage.JobStore;

/// <summary>The memory and the counters that all job stores of a node share. Thread-safe.</summary>
public sealed class StoreResources(StoreLimits limits) : IDisposable
{
    private long _lastFileNumber;
    private long _readCount;
    private long _blockingReadCount;
    private long _snapshotBytes;
    private int _installCount;

    /// <summary>Serves the stores that are opened outside a node, as by a migration.</summary>
    public static StoreResources Default { get; } = new(new StoreLimits());

    public StoreLimits Limits => limits;

    public BlockCache Blocks { get; } = new(limits.CacheBytesMax);

    public ResidentIndexes Indexes { get; } = new(limits.IndexBytesMax);

    /// <summary>Runs a long compaction later, on another thread. If it is null, checkpoints run them.</summary>
    public Action<Action>? RunLongMerge { get; init; }

    /// <summary>Called with the path of an index that is missing or damaged, before it is built.</summary>
    public Action<string>? OnBuildingIndex { get; init; }

    /// <summary>How often lookups, scans and snapshots have read the disk. Merges are not counted.</summary>
    public long ReadCount => Interlocked.Read(ref _readCount);

    /// <summary>How many of those reads the thread that owns the rows has made.</summary>
    public long BlockingReadCount => Interlocked.Read(ref _blockingReadCount);

    /// <summary>The rows that arriving snapshots hold in memory.</summary>
    public long SnapshotBytes => Interlocked.Read(ref _snapshotBytes);

    /// <summary>The part of the memory for snapshots that each arriving one may use.</summary>
    internal long InstallShareBytes => limits.SnapshotBytesMax / Math.Max(1, _installCount);

    public void Dispose() => Blocks.Dispose();

    internal long NextFileNumber() => Interlocked.Increment(ref _lastFileNumber);

    internal void CountInstalls(int change) => Interlocked.Add(ref _installCount, change);

    internal void CountSnapshotBytes(long change) => Interlocked.Add(ref _snapshotBytes, change);

    internal void CountRead(DiskAccess access)
    {
        Interlocked.Increment(ref _readCount);
        if (access == DiskAccess.Blocking)
        {
            Interlocked.Increment(ref _blockingReadCount);
        }
    }
}
