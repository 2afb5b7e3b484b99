namespace TimeMachine.Core.Cluster;

/// <summary>The decisions of one round of the <see cref="Keeper"/>. Each may arrive late or never.</summary>
public sealed record KeeperOrders
{
    /// <summary>The level that ends the cluster's first start, and the newest admission that the keeper knew. It must
    /// be proposed before the admissions.</summary>
    public (FeatureLevel Level, CommandNumber NewestAdmission)? FirstLevel { get; set; }

    /// <summary>The disks that the system group should admit.</summary>
    public List<NodeAdmission> Admissions { get; } = [];

    /// <summary>The nodes that the system group should retire: they have left, or are away.</summary>
    public List<KeeperNode> Retirements { get; } = [];

    /// <summary>At most one step for each group, with the node that leads the group.</summary>
    public List<(NodeId Leader, ReconcileStep Step)> Steps { get; } = [];

    /// <summary>The replicas that their nodes should end and delete.</summary>
    public List<Leftover> Leftovers { get; } = [];

    /// <summary>The old rows that nodes should delete, because their groups are complete on other nodes.</summary>
    public List<(NodeId Node, GroupId Group)> Replaced { get; } = [];

    public bool IsEmpty => FirstLevel is null
        && Admissions.Count + Retirements.Count + Steps.Count + Leftovers.Count + Replaced.Count == 0;
}

/// <summary>A disk that may act as a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Tag">The tag of the disk.</param>
/// <param name="LevelMax">The highest feature level that the node reads.</param>
/// <param name="SilentMs">How long the node's previous disk has been silent.</param>
public readonly record struct NodeAdmission(KeeperNode Node, uint Tag, FeatureLevel LevelMax, long SilentMs);
