namespace TimeMachine.Storage.JobStore;

/// <summary>The memory and the counters that all job stores of a node share. Thread-safe.</summary>
public sealed class StoreResources(StoreLimits limits) : IDisposable
{
    private long _lastFileNumber;
    private long _readCount;
    private long _blockingReadCount;
    private long _searchCount;
    private long _ownerSearchCount;
    private long _snapshotBytes;
    private int _installCount;
    private int _urgentMergeCount;

    /// <summary>Serves the stores that are opened outside a node, as by a migration.</summary>
    public static StoreResources Default { get; } = new(new StoreLimits());

    /// <summary>Whether no other node has these rows. An unreadable sector then counts as damage, which stops its
    /// vnode. Otherwise it ends the process, and the other nodes take over.</summary>
    public bool IsOnlyCopy { get; set; }

    public StoreLimits Limits => limits;

    public BlockCache Blocks { get; } = new(limits.CacheBytesMax - limits.FoundBytesMax);

    public FoundRows Rows { get; } = new(limits.FoundBytesMax);

    /// <summary>The memory that blocks and found rows use.</summary>
    public long CacheBytes => Blocks.Bytes + Rows.Bytes;

    public ResidentIndexes Indexes { get; } = new(limits.IndexBytesMax);

    /// <summary>Runs a long compaction later, on another thread. If it is null, checkpoints run them.</summary>
    public Action<Action>? RunLongMerge { get; init; }

    /// <summary>Called with the path of a file that is missing or damaged, before it is built again.</summary>
    public Action<string>? OnBuildingIndex { get; init; }

    /// <summary>How often lookups, scans and snapshots have read the disk. Merges are not counted.</summary>
    public long ReadCount => Interlocked.Read(ref _readCount);

    /// <summary>How many of those reads the thread that owns the rows has made.</summary>
    public long BlockingReadCount => Interlocked.Read(ref _blockingReadCount);

    /// <summary>How often a lookup has begun to search the blocks of a segment.</summary>
    public long SearchCount => Interlocked.Read(ref _searchCount);

    /// <summary>How many of those searches the thread that owns the rows has made.</summary>
    public long OwnerSearchCount => Interlocked.Read(ref _ownerSearchCount);

    /// <summary>The rows that arriving snapshots hold in memory.</summary>
    public long SnapshotBytes => Interlocked.Read(ref _snapshotBytes);

    /// <summary>The part of the memory for snapshots that each arriving one may use.</summary>
    internal long InstallShareBytes => limits.SnapshotBytesMax / Math.Max(1, _installCount);

    /// <summary>Whether any long compaction is urgent. All run on one thread, so none is throttled then.</summary>
    internal bool HasUrgentMerge => Volatile.Read(ref _urgentMergeCount) > 0;

    /// <summary>The clock of <see cref="MergePace"/>.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Blocks a compaction for a time. Tests replace it.</summary>
    internal Action<TimeSpan> Rest { get; init; } = Thread.Sleep;

    public void Dispose()
    {
        Blocks.Dispose();
        Rows.Dispose();
    }

    internal long NextFileNumber() => Interlocked.Increment(ref _lastFileNumber);

    internal void CountInstalls(int change) => Interlocked.Add(ref _installCount, change);

    internal void CountSnapshotBytes(long change) => Interlocked.Add(ref _snapshotBytes, change);

    internal void CountUrgentMerges(int change) => Interlocked.Add(ref _urgentMergeCount, change);

    internal void CountSearch(DiskAccess access)
    {
        Interlocked.Increment(ref _searchCount);
        if (access != DiskAccess.Background)
        {
            Interlocked.Increment(ref _ownerSearchCount);
        }
    }

    internal void CountRead(DiskAccess access)
    {
        Interlocked.Increment(ref _readCount);
        if (access == DiskAccess.Blocking)
        {
            Interlocked.Increment(ref _blockingReadCount);
        }
    }
}
