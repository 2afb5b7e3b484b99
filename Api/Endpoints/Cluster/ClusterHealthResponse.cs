namespace TimeMachine.Api.Endpoints.Cluster;

/// <summary>The health of the cluster, as the responding node sees it.</summary>
internal readonly struct ClusterHealthResponse(HealthReply health)
{
    /// <summary><c>red</c>: a vnode or the system group has no leader. <c>yellow</c>: all have one, but there are
    /// other problems. Dead jobs are listed as a problem, but leave the status <c>green</c>.</summary>
    /// <example>green</example>
    [AllowedValues("green", "yellow", "red")]
    public string Status => NameOf(health.Status);

    /// <summary>Everything that needs attention, the worst first.</summary>
    public IEnumerable<ClusterProblemResponse> Problems => health.Problems.Select(
        problem => new ClusterProblemResponse(problem.Code, NameOf(problem.Status), problem.Message));

    /// <summary>The numbers of the vnodes that have no leader. Their jobs cannot be read, changed or sent.</summary>
    public IEnumerable<int> LeaderlessVnodes => health.LeaderlessVNodes;

    /// <summary>The numbers of the vnodes that have a leader, but too few up-to-date replicas.</summary>
    public IEnumerable<int> UnderReplicatedVnodes => health.UnderReplicatedVNodes;

    /// <summary>The nodes of the plan that do not respond.</summary>
    /// <example>["node3"]</example>
    public IEnumerable<string> DownNodes => health.DownNodes;

    private static string NameOf(HealthColor status) => status switch
    {
        HealthColor.Green => "green",
        HealthColor.Yellow => "yellow",
        HealthColor.Red => "red",
        _ => throw new InvalidOperationException($"The cluster has the unknown status {status}."),
    };
}

/// <summary>Something in the cluster that needs attention.</summary>
/// <param name="Code" example="nodes_down">A stable name. Later versions may add names.</param>
/// <param name="Status" example="yellow">The best status that the cluster can have with this problem.</param>
/// <param name="Message" example="These nodes do not respond: node3.">The problem, for people.</param>
internal sealed record ClusterProblemResponse(
    string Code, [property: AllowedValues("green", "yellow", "red")] string Status, string Message);
