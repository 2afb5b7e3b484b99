using TimeMachine.Core.Loop;

namespace TimeMachine.StorageFaults;

/// <summary>Limits of a node on a real disk: small, so that they are met soon.</summary>
public sealed record DiskNodeOptions
{
    /// <summary>The memory of rows that are not on disk yet, in bytes.</summary>
    public long FreshBytesMax { get; init; } = 64L << 20;

    /// <summary>Below so many free bytes of the log new work is refused.</summary>
    public long LogReserveBytes { get; init; } = 2L << 20;

    /// <summary>Whether a new log begins with segments of 64 KiB instead of 1 MiB.</summary>
    public bool LogGrows { get; init; }

    /// <summary>The node's number. Node 1 forms the cluster.</summary>
    public int Number { get; init; } = 1;

    /// <summary>Finds a running node of the same cluster; null for a node that is alone.</summary>
    public Func<NodeId, DiskNode?>? FindPeer { get; init; }

    /// <summary>Called on any thread for a fatal error.</summary>
    public Action<Exception> Fail { get; init; } = static error => Environment.FailFast("The node failed.", error);

    /// <summary>Receives lost replicas; null for none.</summary>
    public INodeObserver? Observer { get; init; }

    /// <summary>The timestamp from which the wall clock counts; by default, that of the node's start. The nodes of a
    /// cluster must share it, because a node whose clock differs from the others' does not lead.</summary>
    public long? LifeBegunAt { get; init; }
}
