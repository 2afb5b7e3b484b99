namespace TimeMachine.Grains.Interfaces;

/// <summary>Accepts calls that name a parameter as earlier releases did.</summary>
public static class DeprecatedExtensions
{
    /// <summary>Calls <see cref="IClusterGrain.ConfigureAsync"/>.</summary>
    [Obsolete("Name the parameter vnodes.")]
    public static Task<ClusterReply> ConfigureAsync(this IClusterGrain cluster, int shards, int replicas)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return cluster.ConfigureAsync(vnodes: shards, replicas);
    }
}
