using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The cluster as its nodes report it.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.cluster-view")]
public sealed record ClusterView : Reply
{
    /// <summary>The number of vnodes, fixed when the cluster is formed.</summary>
    [Id(0)]
    public int VNodeCount { get; init; }

    /// <summary>How many replicas each vnode should have once there are enough nodes.</summary>
    [Id(1)]
    public int ReplicaTarget { get; init; }

    /// <summary>The node that leads the system group; null if none does.</summary>
    [Id(2)]
    public string? SystemLeader { get; init; }

    /// <summary>All nodes that ever registered, ordered by id; see <see cref="Node.IsPlanned"/>.</summary>
    [Id(3)]
    public ImmutableArray<Node> Nodes { get; init; } = [];

    /// <summary>All vnodes, ordered by number.</summary>
    [Id(4)]
    public ImmutableArray<VNode> VNodes { get; init; } = [];

    /// <summary>The feature level that the cluster uses.</summary>
    [Id(5)]
    public int FeatureLevel { get; init; }

    /// <summary>The nodes that prevent a higher feature level, which other nodes support; may be empty.</summary>
    [Id(6)]
    public ImmutableArray<string> FeatureLevelHeldBy { get; init; } = [];

    /// <summary>The open replicas of all nodes that have responded, also those of vnodes without a leader. They are
    /// ordered by vnode and then by node, and those of the system group come first.</summary>
    [Id(7)]
    public ImmutableArray<OpenReplica> Replicas { get; init; } = [];

    /// <summary>Eight hex digits that tell this cluster from others; null from a node before version 0.6.</summary>
    [Id(8)]
    public string? Fingerprint { get; init; }
}
