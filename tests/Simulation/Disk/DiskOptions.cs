namespace TimeMachine.Simulation.Disk;

/// <summary>The log disk of a node.</summary>
/// <param name="SegmentBytes">Size of a slot, at least 8 KiB.</param>
/// <param name="SlotsMax">The most slots that a log allocates in normal operation.</param>
/// <param name="BlockBytes">The unit that a crash keeps or loses as a whole: 512 or 4,096.</param>
/// <param name="SyncUs">The least time of a sync in microseconds.</param>
/// <param name="SyncJitterUs">The mean of the additional time, which has a long tail.</param>
public readonly record struct LogDiskOptions(
    int SegmentBytes = 65_536, int SlotsMax = 64, int BlockBytes = 512, int SyncUs = 200, int SyncJitterUs = 300)
{
    /// <summary>The slots that fit on the disk. A log that uses them all violates the rule log-grown.</summary>
    public int SlotsLimit => SlotsMax + 16;
}

/// <summary>The checkpoint disk of a node.</summary>
/// <param name="WriteUs">The least time until a snapshot is durable.</param>
/// <param name="WriteJitterUs">The mean of the additional time, which has a long tail.</param>
/// <param name="MicrosPerKib">Time for each 1,024 bytes of snapshot.</param>
public readonly record struct CheckpointDiskOptions(
    int WriteUs = 2_000, int WriteJitterUs = 5_000, int MicrosPerKib = 20)
{
    /// <summary>Whether a write takes tenths of a second. Snapshots then come in larger parts, as they do in the
    /// product: otherwise a snapshot would take minutes, and a small log could not keep the entries after it.</summary>
    public bool IsSlow => WriteJitterUs >= 20_000;
}
