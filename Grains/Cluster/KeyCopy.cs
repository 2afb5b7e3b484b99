using TimeMachine.Core.Routes;

namespace TimeMachine.Grains.Cluster;

/// <summary>This node's copy of the stored keys, and how old its last confirmation was at a moment.</summary>
/// <param name="Table">The keys, which the node's thread keeps up to date.</param>
/// <param name="SampledAt">The moment, as a timestamp.</param>
/// <param name="AgeMs">How long before it the request was sent whose answer confirmed the copy last, in ms.</param>
/// <param name="ClusterTimeMs">The cluster's clock at the moment, in ms since 1970.</param>
internal sealed record KeyCopy(ApiKeyTable Table, long SampledAt, long AgeMs, long ClusterTimeMs);
