namespace TimeMachine.Storage.JobStore;

/// <summary>The limits of all job stores of a node together, in bytes.</summary>
public sealed record StoreLimits
{
    /// <summary>The size of the <see cref="BlockCache"/> and the <see cref="FoundRows"/> together.</summary>
    public long CacheBytesMax { get; init; } = 32 << 20;

    /// <summary>The limit of <see cref="ResidentIndexes"/>.</summary>
    public long IndexBytesMax { get; init; } = 1L << 30;

    /// <summary>Arriving snapshots divide this memory. Each writes its rows to disk when its part is full.</summary>
    public long SnapshotBytesMax { get; init; } = 1L << 30;

    /// <summary>A checkpoint leaves a larger compaction to <see cref="StoreResources.RunLongMerge"/>.</summary>
    public long ShortMergeBytesMax { get; init; } = 16 << 20;

    /// <summary>The part of the cache for <see cref="FoundRows"/>. A row is needed only until it is applied.</summary>
    internal int FoundBytesMax => (int)Math.Min(CacheBytesMax / 16, 16 << 20);
}
