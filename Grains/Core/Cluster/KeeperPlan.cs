using System.Linq;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Cluster;

/// <summary>The intended state of the cluster, as the <see cref="Keeper"/> needs it.</summary>
/// <param name="Target">The placement of the vnodes.</param>
/// <param name="ReplicaTarget">How many replicas each vnode should have once there are enough nodes.</param>
/// <param name="Nodes">All nodes that were ever in the plan, ordered by id.</param>
public sealed record KeeperPlan(ShardMap Target, int ReplicaTarget, IReadOnlyList<KeeperNode> Nodes)
{
    /// <summary>Whether a node is about to enter the plan. No replica moves meanwhile: it would soon move again.
    /// </summary>
    public bool ExpectsNode { get; init; }

    /// <summary>How many nodes a new cluster waits for: see <see cref="FirstStart"/>.</summary>
    public int ExpectedNodes { get; init; } = 1;

    /// <summary>How long a node must be silent until its replicas are rebuilt on other nodes, in ms.</summary>
    public long HealAfterMs { get; init; } = 600_000;

    /// <summary>Lists the nodes that should have replicas.</summary>
    public NodeId[] ListMembers() => [.. Nodes.Where(static node => node.IsIn).Select(static node => node.Node)];

    /// <summary>Collects the zones of the nodes.</summary>
    public NodeZones ReadZones() => new(Nodes.Where(static node => node.Zone is not null)
        .ToDictionary(static node => node.Node, static node => node.Zone!));
}

/// <summary>A node of the plan. Unless <paramref name="IsIn"/> is true, its replicas move to other nodes.</summary>
public readonly record struct KeeperNode(NodeId Node, string Name, bool IsIn, string? Zone = null);
