namespace TimeMachine.Cli.Commands;

/// <summary>Waits until every vnode has its replicas and a condition holds.</summary>
internal sealed class ClusterWait(Session session, TimeMachineClient client, TimeSpan timeout)
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan LineEvery = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(150);

    /// <summary>No progress is printed during this time.</summary>
    public TimeSpan QuietFor { get; init; }

    public static string SummaryOf(ClusterStatus cluster) => CountsOf(cluster) + AbsencesOf(cluster)
        + (cluster.ReplicasWanted < cluster.ReplicaTarget
            ? $"; WARNING: too few nodes, so each has {cluster.ReplicasWanted} of {cluster.ReplicaTarget} replicas"
            : "");

    public Task<int> ForNodesAsync(int count) => UntilAsync(
        $"{count} nodes are ready",
        cluster => cluster.Nodes.Count(static node => node is { IsPlanned: true, IsReady: true }) >= count);

    /// <exception cref="TimeoutException">The time is over.</exception>
    public async Task<int> UntilAsync(string goal, Func<ClusterStatus, bool> isReached)
    {
        var time = TimeProvider.System;
        var begun = time.GetTimestamp();
        for (var printed = begun; ; await Task.Delay(Pause, session.Token))
        {
            var (cluster, state) = await ReadAsync();
            if (cluster is { IsComplete: true } && isReached(cluster))
            {
                // Otherwise the last line could be a temporary error.
                session.Note(printed == begun ? null : "  " + state);
                return ExitStatus.Done;
            }

            if (time.GetElapsedTime(begun) > timeout)
            {
                throw new TimeoutException($"Timed out after {timeout.TotalSeconds:N0} s. "
                    + $"Expected: {goal}, and each vnode has its replicas. Now: {state}");
            }

            if (time.GetElapsedTime(printed) > LineEvery && time.GetElapsedTime(begun) > QuietFor)
            {
                printed = time.GetTimestamp();
                session.Note("  " + state);
            }
        }
    }

    // Nodes start and leaders move meanwhile, so temporary errors do not end the wait.
    private async Task<(ClusterStatus? Cluster, string State)> ReadAsync()
    {
        try
        {
            var cluster = await client.GetClusterAsync(session.Token);
            return (cluster, CountsOf(cluster));
        }
        catch (TimeMachineException failure) when (failure.Error.IsTransient)
        {
            return (null, failure.Message);
        }
    }

    /// <summary>A replica stays a member while its node is down, so the counts include it.</summary>
    private static string AbsencesOf(ClusterStatus cluster)
    {
        var absent = cluster.Nodes.Where(static node => !node.IsAlive).Select(static node => node.Name).ToHashSet();
        var count = cluster.VNodes.Count(vnode => vnode.Replicas.Any(replica => absent.Contains(replica.Node)));
        return count == 0 ? "" : $"; WARNING: {count} with a replica on a node that does not respond";
    }

    private static string CountsOf(ClusterStatus cluster) =>
        $"{cluster.VNodes.Count} vnodes: {cluster.LeaderlessCount} without a leader, "
        + $"{cluster.IncompleteCount} without all their replicas";
}
