using System.ComponentModel.DataAnnotations;
using TimeMachine.Core.Node;

namespace TimeMachine.Storage.JobStore;

/// <summary>Settings of the job stores of a node.</summary>
public sealed class JobStoreOptions
{
    /// <summary>The size of a block before compression, in KiB: 4 to 4,096. Reading one row decompresses a whole block:
    /// small blocks are faster to read, large blocks compress better.</summary>
    [Range(4, 4_096)]
    public int BlockKib { get; set; } = 4;

    /// <summary>Each checkpoint rewrites a replica's newest segment until it has this size before compression, in KiB:
    /// 1 to 65,536.</summary>
    [Range(1, 65_536)]
    public int SegmentKibMin { get; set; } = 512;

    /// <summary>A merge waits until it can combine this many segments, unless they are mostly garbage or the disk is
    /// nearly full: 2 to 6. A higher value rewrites rows less often, but keeps more files open.</summary>
    [Range(2, 6)]
    public int MergeSegmentsMin { get; set; } = 4;

    /// <summary>At least one key in this many rows is kept in memory, 16 to 65,536.</summary>
    [Range(16, 65_536)]
    public int SparseStep { get; set; } = 512;

    /// <summary>The Bloom filter's bits per key: 8 to 32. At 12 bits, one new id in two hundred causes a needless
    /// read.</summary>
    [Range(8, 32)]
    public int FilterBitsPerKey { get; set; } = 12;

    /// <summary>The maximum size of a segment's Bloom filter, in KiB: 1 to 262,144. In a larger segment each key gets
    /// fewer bits, so more creates read the disk.</summary>
    [Range(1, 262_144)]
    public int FilterKibMax { get; set; } = 4_096;

    /// <summary>The number of immediate retries of a failed merge: 0 to 10. After them, the checkpoint is repeated
    /// later, unless the merge has found damage.</summary>
    [Range(0, 10)]
    public int MergeRetries { get; set; } = 3;

    /// <summary>Blocks that were not read for this time are dropped from memory, in seconds: 1 to 3,600.</summary>
    [Range(1, 3_600)]
    public int BlockIdleSeconds { get; set; } = 300;

    /// <summary>How many reads of the disk a node makes at the same time, each on a thread: 1 to 256.</summary>
    [Range(1, 256)]
    public int ReadsAtOnceMax { get; set; } = 32;

    /// <summary>While a replica receives a snapshot, it writes the rows to disk each time they fill this much memory,
    /// in MiB: 1 to 1,024.</summary>
    [Range(1, 1_024)]
    public int SnapshotMib { get; set; } = 32;

    /// <summary>The node reads all its files once in this time, in minutes: 1 to 525,600.</summary>
    [Range(1, 525_600)]
    public int ScrubMinutes { get; set; } = 7 * 24 * 60;

    /// <summary>Removed data leaves the node's files within this time, in days: 1 to 365.</summary>
    [Range(1, 365)]
    public int ErasureDays { get; set; } = 30;

    /// <summary>Converts the periods to the core's options and units.</summary>
    public ScrubOptions ToScrubOptions() => new()
    {
        PeriodMs = ScrubMinutes * TimeSpan.MillisecondsPerMinute,
        ErasureMs = ErasureDays * TimeSpan.MillisecondsPerDay,
    };
}
