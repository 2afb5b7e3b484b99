namespace TimeMachine.Grains.Interfaces;

/// <summary>Reads and changes the cluster; the grain key is 0. See <see cref="JobsExtensions.Cluster"/>.</summary>
[Alias("timemachine.cluster")]
public interface IClusterGrain : IGrainWithIntegerKey
{
    /// <summary>Reads nodes, vnodes and leaders, as the nodes report them now.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("describe")]
    public Task<ClusterView> DescribeAsync();

    /// <summary>Sets how many replicas each vnode should have.</summary>
    /// <param name="vnodes">The number of vnodes. It is fixed when the cluster is formed; any other is refused.</param>
    /// <param name="replicas">The number of replicas of each vnode: 1 to 7.</param>
    [ResponseTimeout("00:00:10")]
    [Alias("configure")]
    public Task<ClusterReply> ConfigureAsync(int vnodes, int replicas);

    /// <summary>Adds a running node to the plan: it gets its share of replicas and leaders.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("join")]
    public Task<ClusterReply> JoinAsync(string node);

    /// <summary>Removes a node from the plan: its replicas and leaders move to the other nodes.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("remove")]
    public Task<ClusterReply> RemoveAsync(string node);

    /// <summary>Forgets a node that was removed and has stopped. Its name is free again, and its disk can no longer
    /// start in this cluster.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("forget")]
    public Task<ClusterReply> ForgetAsync(string node);

    /// <summary>Finds the vnodes without a leader or with too few replicas, and other problems.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("check-health")]
    public Task<HealthReply> CheckHealthAsync();

    /// <summary>Checks whether every vnode and the system group keep their majority without a node.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("check-stop")]
    public Task<StopReply> CheckStopAsync(string node);

    /// <summary>Makes a node unready, and moves its leaders to other nodes. Refused unless it may be stopped.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="duration">When the drain ends, unless the node restarts: at most a day. Zero ends it now.</param>
    [ResponseTimeout("00:00:10")]
    [Alias("drain")]
    public Task<ClusterReply> DrainAsync(string node, TimeSpan duration);

    /// <summary>Records that a backup of the whole cluster has just been stored. The metrics show its age.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("record-backup")]
    public Task<ClusterReply> RecordBackupAsync();
}
