namespace TimeMachine.Client;

/// <summary>The nodes and vnodes of a cluster.</summary>
/// <param name="ReplicaTarget">The number of replicas that each vnode gets if there are enough nodes.</param>
/// <param name="FeatureLevel">The feature level at which all nodes work.</param>
/// <param name="Nodes">All nodes, including removed ones.</param>
/// <param name="VNodes">All vnodes, by number.</param>
public sealed record ClusterStatus(
    int ReplicaTarget,
    int FeatureLevel,
    IReadOnlyList<NodeStatus> Nodes,
    [property: JsonPropertyName("vnodes")] IReadOnlyList<VNodeStatus> VNodes)
{
    /// <summary>Tells this cluster from others, also from one that has replaced it.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>The number of vnodes.</summary>
    [JsonPropertyName("vnode_count")]
    public int VNodeCount { get; init; }

    /// <summary>The node that leads the system group; null if none does.</summary>
    public string? SystemLeader { get; init; }

    /// <summary>The nodes that do not support a higher feature level yet.</summary>
    public IReadOnlyList<string>? FeatureLevelHeldBy { get; init; }

    /// <summary>The replicas of all nodes that respond, by vnode. Those of the system group come first.</summary>
    public IReadOnlyList<ReplicaDetails>? Replicas { get; init; }

    /// <summary>The number of vnodes without a leader.</summary>
    public int LeaderlessCount => VNodes.Count(static vnode => vnode.Leader is null);

    /// <summary>The number of replicas that each vnode should have now. With fewer nodes than the target, it is the
    /// highest odd number that fits.</summary>
    public int ReplicasWanted
    {
        get
        {
            var planned = Nodes.Count(static node => node.IsPlanned);
            return planned >= ReplicaTarget ? ReplicaTarget : planned - (planned % 2 == 0 ? 1 : 0);
        }
    }

    /// <summary>The number of vnodes that have more or fewer replicas than they should, or one that cannot vote yet.
    /// </summary>
    public int IncompleteCount => VNodes.Count(vnode =>
        vnode.Replicas.Count != ReplicasWanted || !vnode.Replicas.All(static replica => replica.IsVoter));

    /// <summary>Whether every vnode has a leader and all its replicas.</summary>
    public bool IsComplete => VNodes.Count > 0 && LeaderlessCount == 0 && IncompleteCount == 0;

    /// <summary>Returns the node with this name; null if there is none.</summary>
    public NodeStatus? Find(string node) => Nodes.FirstOrDefault(found => found.Name == node);

    /// <summary>Returns how many log entries all replicas of a node together are behind their leaders.</summary>
    public long LagEntriesOf(string node) => VNodes.SelectMany(static vnode => vnode.Replicas)
        .Where(replica => replica.Node == node).Sum(static replica => replica.LagEntries);
}

/// <summary>A node of a cluster.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsAlive">Whether it responds.</param>
/// <param name="IsPlanned">Whether it is meant to hold replicas. False after it was removed.</param>
/// <param name="IsReady">Whether it can send the jobs of all vnodes that it leads.</param>
/// <param name="LeaderCount">The number of vnodes that it leads.</param>
/// <param name="ReplicaCount">The number of its replicas.</param>
public sealed record NodeStatus(
    [property: JsonPropertyName("node_id")] string Name,
    [property: JsonPropertyName("alive")] bool IsAlive,
    [property: JsonPropertyName("planned")] bool IsPlanned,
    [property: JsonPropertyName("ready")] bool IsReady,
    [property: JsonPropertyName("leaders")] int LeaderCount,
    [property: JsonPropertyName("replicas")] int ReplicaCount)
{
    /// <summary>Its number; 0 if it has never joined the cluster.</summary>
    public int Number { get; init; }

    /// <summary>Its zone; null if it has named none.</summary>
    public string? Zone { get; init; }

    /// <summary>Its address for other nodes; null if it does not run.</summary>
    public string? Address { get; init; }

    /// <summary>The address of its REST interface; null if it has none.</summary>
    public string? RestAddress { get; init; }

    /// <summary>How far its clock is ahead of the other nodes' clocks; null if it does not respond.</summary>
    [JsonPropertyName("clock_skew_ms")]
    public TimeSpan? ClockSkew { get; init; }

    /// <summary>Whether it accepts no new jobs, because its log or a disk is full.</summary>
    [JsonPropertyName("storage_full")]
    public bool IsStorageFull { get; init; }

    /// <summary>The disks of its directories. The list is empty if it does not respond.</summary>
    public IReadOnlyList<DiskStatus>? Disks { get; init; }
}

/// <summary>The disk of one directory of a node.</summary>
/// <param name="Name"><c>data</c> or <c>log</c>.</param>
/// <param name="FreeBytes">The space that the node may still use.</param>
/// <param name="SizeBytes">The size of the disk.</param>
public sealed record DiskStatus(string Name, long FreeBytes, long SizeBytes);

/// <summary>A vnode of a cluster.</summary>
/// <param name="Leader">The name of the node that leads it; null if none does.</param>
/// <param name="Replicas">Its replicas.</param>
public sealed record VNodeStatus(string? Leader, IReadOnlyList<ReplicaStatus> Replicas)
{
    /// <summary>Its number, from 0.</summary>
    public int Number { get; init; }
}

/// <summary>A replica of a vnode.</summary>
/// <param name="Node">The name of its node.</param>
/// <param name="IsVoter">False while it is still being filled.</param>
/// <param name="LagEntries">The number of log entries by which it is behind the leader.</param>
public sealed record ReplicaStatus(string Node, [property: JsonPropertyName("voter")] bool IsVoter, long LagEntries);

/// <summary>A replica as its own node reports it.</summary>
public sealed record ReplicaDetails
{
    /// <summary>The number of its vnode; null for a replica of the system group.</summary>
    [JsonPropertyName("vnode")]
    public int? VNode { get; init; }

    /// <summary>The name of its node.</summary>
    public required string Node { get; init; }

    /// <summary><c>leader</c>, <c>follower</c>, <c>candidate</c> or <c>learner</c>.</summary>
    public required string Role { get; init; }

    /// <summary>The newest Raft term that it knows.</summary>
    public long Term { get; init; }

    /// <summary>The index of the last log entry that it has applied.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>The number of segments that its rows have on disk.</summary>
    [JsonPropertyName("segments")]
    public long SegmentCount { get; init; }

    /// <summary>The size of the rows in those segments, before compression.</summary>
    public long SegmentBytes { get; init; }

    /// <summary>The size of the rows in memory that wait for its next checkpoint.</summary>
    public long MemoryBytes { get; init; }
}
