namespace TimeMachine.Core.Loop;

/// <summary>The parts of the machine that a node uses.</summary>
public sealed record LoopPorts
{
    /// <summary>The monotonic clock and the wall clock.</summary>
    public required INodeClock Clock { get; init; }

    /// <summary>The identity and the log.</summary>
    public required INodeDisk Disk { get; init; }

    /// <summary>The rows of the replicas.</summary>
    public required IRowDisk Rows { get; init; }

    /// <summary>Runs background work.</summary>
    public required IBackground Background { get; init; }

    /// <summary>Receives outgoing messages, attempts and responses.</summary>
    public required ILoopOutlets Outlets { get; init; }

    /// <summary>Observes the node. The default does nothing.</summary>
    public INodeObserver Observer { get; init; } = new SilentObserver();

    private sealed class SilentObserver : INodeObserver;
}
