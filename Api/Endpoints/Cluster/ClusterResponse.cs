namespace TimeMachine.Api.Endpoints.Cluster;

/// <summary>The cluster.</summary>
internal readonly struct ClusterResponse(ClusterView view)
{
    /// <summary>Tells this cluster from others, also from one that has replaced it. The names of its backups have it.
    /// </summary>
    /// <example>3f9a1c2e</example>
    public string? Fingerprint => view.Fingerprint;

    /// <summary>The number of vnodes.</summary>
    /// <example>64</example>
    public int VnodeCount => view.VNodeCount;

    /// <summary>The number of replicas of each vnode.</summary>
    /// <example>3</example>
    public int ReplicaTarget => view.ReplicaTarget;

    /// <summary>The node that leads the system group.</summary>
    /// <example>node1</example>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public string? SystemLeader => view.SystemLeader;

    /// <summary>The feature level of the cluster.</summary>
    /// <example>1</example>
    public int FeatureLevel => view.FeatureLevel;

    /// <summary>The nodes that do not support a higher feature level yet.</summary>
    /// <example>["node1"]</example>
    public IEnumerable<string> FeatureLevelHeldBy => view.FeatureLevelHeldBy;

    /// <summary>Ordered by number.</summary>
    public IEnumerable<NodeResponse> Nodes => view.Nodes.Select(node => new NodeResponse(node));

    /// <summary>Ordered by number.</summary>
    public IEnumerable<VNodeResponse> Vnodes => view.VNodes.Select(vnode => new VNodeResponse(
        vnode.Number,
        vnode.Leader,
        vnode.Replicas.Select(replica => new ReplicaResponse(replica.Node, replica.IsVoter, replica.LagEntries))));

    /// <summary>The replicas of all nodes that respond, also those of vnodes without a leader. Ordered by vnode; those
    /// of the system group come first.</summary>
    public IEnumerable<OpenReplicaResponse> Replicas =>
        view.Replicas.Select(replica => new OpenReplicaResponse(replica));
}

/// <summary>A vnode.</summary>
/// <param name="Number">The number of the vnode, from 0.</param>
/// <param name="Leader">The node that leads the vnode. <c>null</c> if there is no leader.</param>
/// <param name="Replicas">The replicas.</param>
internal sealed record VNodeResponse(
    int Number,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Leader,
    IEnumerable<ReplicaResponse> Replicas);

/// <summary>A replica.</summary>
/// <param name="Node">The node of the replica.</param>
/// <param name="Voter">True if the replica votes. If not, it is still catching up.</param>
/// <param name="LagEntries">The number of log entries that it has not confirmed.</param>
internal sealed record ReplicaResponse(string Node, bool Voter, long LagEntries);
