namespace TimeMachine.Core.Loop;

/// <summary>The parts of the machine that a node uses.</summary>
public sealed record LoopPorts
{
    public required INodeClock Clock { get; init; }

    public required INodeDisk Disk { get; init; }

    /// <summary>Null for a disk whose log always has its full size.</summary>
    public IGrowingDisk? Growth { get; init; }

    public required IRowDisk Rows { get; init; }

    /// <summary>Null if the node's files are only in memory. It then runs no scrubs and no erasures.</summary>
    public IScrubDisk? Scrub { get; init; }

    public required IBackground Background { get; init; }

    /// <summary>Receives outgoing messages, attempts and responses.</summary>
    public required ILoopOutlets Outlets { get; init; }

    /// <summary>Observes the node. The default does nothing.</summary>
    public INodeObserver Observer { get; init; } = new SilentObserver();

    private sealed class SilentObserver : INodeObserver;
}
