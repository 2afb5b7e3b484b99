using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Hosting;

/// <summary>A copy of the node's state for its background loops.</summary>
internal sealed record NodeState
{
    public MonoMs Now { get; init; }

    /// <summary>Whether the node has lost its log and waits for replicas.</summary>
    public bool IsLogLost { get; init; }

    /// <inheritdoc cref="Core.Loop.NodeLoop.Mark"/>
    public DiskMark Mark { get; init; }

    /// <summary>Whether the node leads the system group and is in contact with a quorum.</summary>
    public bool LeadsSystem { get; init; }

    /// <summary>The state of its replica of the system group; null if it has none.</summary>
    public AdmittedNodes? Admitted { get; init; }
}

/// <summary>The nodes that the system group has admitted and not retired.</summary>
/// <param name="Level">The feature level that a node must read to be admitted.</param>
/// <param name="Nodes">Each node's disk tag and, on the leader, the time since its last request.</param>
internal sealed record AdmittedNodes(FeatureLevel Level, IReadOnlyDictionary<NodeId, (ulong Tag, long SilentMs)> Nodes)
{
    /// <summary>Returns whether a node is admitted with this disk.</summary>
    public bool Contains(NodeId node, ulong tag) => Nodes.TryGetValue(node, out var known) && known.Tag == tag;
}
