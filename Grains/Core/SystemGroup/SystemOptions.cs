namespace TimeMachine.Core.SystemGroup;

/// <summary>Limits of the system group's applied state. All replicas of a cluster must share them.</summary>
public sealed record SystemOptions
{
    /// <summary>The maximum number of routes; more are refused with VNodeFull.</summary>
    public int RoutesMax { get; init; } = 100_000;

    /// <summary>The maximum number of databases with a record; more are refused with VNodeFull.</summary>
    public int DatabasesMax { get; init; } = 100_000;

    /// <summary>The maximum number of API keys; more are refused with ApiKeysFull. Each database can have two, so that
    /// its key can be replaced without a gap.</summary>
    public int KeysMax { get; init; } = 200_000;

    /// <summary>The maximum number of node names ever admitted; more are refused with VNodeFull.</summary>
    public int NodesMax { get; init; } = 1_024;

    /// <summary>How many nodes a new cluster waits for. Above 1, only the keeper proposes the first feature level.
    /// </summary>
    public int ExpectedNodes { get; init; } = 1;

    /// <summary>Whether the node stays the only one. It then raises the feature level without a wait.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Whether a cluster that has a feature level keeps it, although its nodes can read a higher one.
    /// </summary>
    public bool KeepsLevel { get; init; }

    /// <summary>How long a node must be silent before it is admitted with a new disk, in ms.</summary>
    public int SilentMs { get; init; } = 10_000;

    /// <summary>The minimum time for which a request id is kept, in ms on the log clock.</summary>
    public long RequestAgeMs { get; init; } = 60_000;

    /// <summary>A request id is kept at least until this many newer ones exist.</summary>
    public int RequestsNewerMin { get; init; } = 1_024;

    /// <summary>The maximum number of request ids kept; further changes are refused with TooManyRequests.</summary>
    public int RequestsMax { get; init; } = 65_536;

    /// <summary>Applies an <see cref="Replication.OldEntry"/>; null if the log cannot have one.</summary>
    internal Action<SystemStateMachine, ReadOnlyMemory<byte>>? ApplyOldEntry { get; init; }
}
