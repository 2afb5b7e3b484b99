namespace TimeMachine.Core.Node;

/// <summary>The thresholds and limits for checkpoints.</summary>
public sealed record CheckpointOptions
{
    /// <summary>A checkpoint is due after this many applied entries: 1 to 10,000,000.</summary>
    public long EntriesMax { get; init; } = 100_000;

    /// <summary>A checkpoint is due this long after the first entry since the last one was applied, in ms. It may begin
    /// after a quarter of this time if the node has no other checkpoint to write.</summary>
    public long AgeMsMax { get; init; } = 180_000;

    /// <summary>
    /// The memory budget for a node's rows that are not on disk yet, in bytes: 16 MiB to 64 GiB. At half of it, the
    /// replica with the most such bytes is checkpointed. At the limit, the node applies nothing while a checkpoint
    /// runs, and refuses new work while checkpoints fail.
    /// </summary>
    public long FreshBytesMax { get; init; } = 512L * 1024 * 1024;

    /// <summary>The memory of one replica's new rows that makes its checkpoint due, in bytes. Scans get slower as it
    /// grows, and a client can choose ids that all belong to one vnode.</summary>
    public long ReplicaFreshBytesMax { get; init; } = 64L * 1024 * 1024;

    /// <summary>The minimum delay before a failed checkpoint is retried, in ms: 1 to 60,000.</summary>
    public long RetryMs { get; init; } = 1_000;

    /// <summary>How many replicas of a node are checkpointed at once, besides one that hangs: 1 to 16.</summary>
    public int AtOnceMax { get; init; } = 2;
}
