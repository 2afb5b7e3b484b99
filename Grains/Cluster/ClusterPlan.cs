using System.Text.Json.Serialization;

namespace TimeMachine.Grains.Cluster;

/// <summary>The intended state of the cluster: its nodes and the placement of its vnodes. Kept in grain storage.
/// </summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.plan")]
public sealed record ClusterPlan
{
    /// <inheritdoc cref="FeatureLevel.Floor"/>
    public const int LevelFloor = FeatureLevel.FloorValue;

    /// <summary>Increases with every change that other nodes must see.</summary>
    [Id(0)]
    public int Revision { get; init; }

    /// <summary>The number of vnodes, fixed at the formation.</summary>
    [Id(1)]
    public int VNodeCount { get; init; }

    /// <summary>How many replicas each vnode should have once there are enough nodes.</summary>
    [Id(2)]
    public int ReplicaTarget { get; init; }

    /// <summary>The node that forms the cluster.</summary>
    [Id(3)]
    public string FormedBy { get; init; } = "";

    /// <summary>Whether the cluster is formed. From then on, no new disk creates groups.</summary>
    [Id(4)]
    public bool IsFormed { get; init; }

    /// <summary>All nodes that have been in the plan and are not forgotten, ordered by id.</summary>
    [Id(5)]
    public List<PlannedNode> Nodes { get; init; } = [];

    /// <summary>The placement of the vnodes, in the format of docs/formats/shard-map.md.</summary>
    [Id(6)]
    public byte[] ShardMap { get; init; } = [];

    /// <summary>A feature level that the cluster has reached. The system group decides the level; this copy is for
    /// nodes that have not opened their disks.</summary>
    [Id(7)]
    public int Level { get; init; }

    /// <summary>For each group number, the generation that its last recovery began; empty if there was none. Replicas
    /// of an earlier generation take no part in their group.</summary>
    [Id(30)]
    [JsonIgnore]
    public int[] Generations { get => field ?? []; init; }

    /// <summary>The stored form of <see cref="Generations"/>, which is left out while it is empty.</summary>
    [JsonInclude]
    [JsonPropertyName(nameof(Generations))]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal int[]? StoredGenerations
    {
        get => Generations.Length > 0 ? Generations : null;
        init => Generations = value ?? [];
    }

    /// <summary>When the last backup was completed, in ms since 1970; 0 if there was none.</summary>
    [Id(31)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long BackedUpAtMs { get; init; }

    /// <summary>The ids of forgotten nodes, ascending. Old disks may still have them, so none is used again.</summary>
    [Id(32)]
    [JsonIgnore]
    public int[] ForgottenIds { get => field ?? []; init; }

    /// <summary>The stored form of <see cref="ForgottenIds"/>, which is left out while it is empty.</summary>
    [JsonInclude]
    [JsonPropertyName(nameof(ForgottenIds))]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal int[]? StoredForgottenIds
    {
        get => ForgottenIds.Length > 0 ? ForgottenIds : null;
        init => ForgottenIds = value ?? [];
    }

    /// <summary>Finds a node by its name; null if the plan has none.</summary>
    public PlannedNode? Find(string name) =>
        Nodes.Find(node => string.Equals(node.Name, name, StringComparison.Ordinal));
}
