using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Cluster;

/// <summary>What a node tells an operator about itself.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.node-description")]
internal sealed record NodeDescription
{
    /// <summary>An encoded <see cref="Core.Cluster.NodeReport"/>.</summary>
    [Id(0)]
    public required byte[] Report { get; init; }

    /// <summary>Whether the node can send the jobs of all vnodes that it leads.</summary>
    [Id(1)]
    public bool IsReady { get; init; }

    /// <summary>Empty if the node has no REST interface.</summary>
    [Id(2)]
    public string RestAddress { get; init; } = "";

    [Id(3)]
    public List<NodeDisk> Disks { get; init; } = [];

    /// <summary>The status that each of its vnode grains has returned.</summary>
    [Id(4)]
    public List<OpenReplica> Replicas { get; init; } = [];

    /// <summary>Always true. A node of 0.5.0 drains no node without it.</summary>
    [Id(5)]
    public bool CanDrain { get; init; } = true;

    /// <summary>Whether the node is drained or stopping.</summary>
    [Id(6)]
    public bool IsLeaving { get; init; }
}
