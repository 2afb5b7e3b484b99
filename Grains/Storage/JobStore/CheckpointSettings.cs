using System.ComponentModel.DataAnnotations;
using TimeMachine.Core.Node;

namespace TimeMachine.Storage.JobStore;

/// <summary>Controls when a node writes its rows to disk. A restart replays later changes from the log.</summary>
public sealed class CheckpointSettings
{
    private int? _memoryMib;

    /// <summary>A replica's next checkpoint is due after this number of applied entries: 1 to 10,000,000.</summary>
    [Range(1, 10_000_000)]
    public int EntriesMax { get; set; } = 100_000;

    /// <summary>A replica's next checkpoint is due when its oldest entry since the last checkpoint is this old, in
    /// seconds: 1 to 3,600. This roughly limits how much log a restart replays. From a quarter of this age on, the node
    /// writes checkpoints one at a time, with pauses.</summary>
    [Range(1, 3_600)]
    public int AgeSecondsMax { get; set; } = 180;

    /// <summary>The memory limit for all rows of the node that are not yet on disk, in MiB: 16 to 65,536. A larger
    /// value gives fewer and larger merges. At the limit, the node applies nothing until a merge has ended.</summary>
    [Range(16, 65_536)]
    public int MemoryMib { get => _memoryMib ?? 512; set => _memoryMib = value; }

    /// <summary>The delay before a failed checkpoint is retried, in milliseconds: 1 to 60,000.</summary>
    [Range(1, 60_000)]
    public int RetryMs { get; set; } = 1_000;

    /// <summary>The maximum number of replicas that are checkpointed in parallel: 1 to 16.</summary>
    [Range(1, 16)]
    public int AtOnceMax { get; set; } = 2;

    /// <summary>Returns null if the setting has its default, which a low memory limit lowers.</summary>
    public int? MemoryMibIfSet() => _memoryMib;

    /// <summary>Converts the settings to the core's options and units.</summary>
    public CheckpointOptions ToOptions() => new()
    {
        EntriesMax = EntriesMax,
        AgeMsMax = AgeSecondsMax * 1_000L,
        FreshBytesMax = (long)MemoryMib << 20,
        RetryMs = RetryMs,
        AtOnceMax = AtOnceMax,
    };
}
