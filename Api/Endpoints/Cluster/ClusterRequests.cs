using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Cluster;

/// <summary>The configuration of the cluster.</summary>
[DisplayName("a configuration")]
internal sealed record ClusterConfigurationRequest : IJsonBody<ClusterConfigurationRequest>
{
    /// <summary>The number of vnodes. It never changes.</summary>
    /// <example>64</example>
    [Required, Range(1, Limits.VNodesMax)]
    public long? Vnodes { get; set; }

    /// <summary>The number of replicas of each vnode.</summary>
    /// <example>3</example>
    [Required, Range(1, Limits.ReplicasMax)]
    public long? Replicas { get; set; }
}

/// <summary>A node.</summary>
[DisplayName("a node")]
internal sealed record JoiningNodeRequest : IJsonBody<JoiningNodeRequest>
{
    /// <summary>The name of the node.</summary>
    /// <example>node4</example>
    [Required, Name]
    public string? NodeId { get; set; }

    /// <summary>Ignored: the nodes know each other's addresses.</summary>
    public string? RaftAddress { get; set; }
}

/// <summary>A node.</summary>
[DisplayName("a node")]
internal sealed record RemovedNodeRequest : IJsonBody<RemovedNodeRequest>
{
    /// <summary>The name of the node.</summary>
    /// <example>node4</example>
    [Required, Name]
    public string? NodeId { get; set; }
}
