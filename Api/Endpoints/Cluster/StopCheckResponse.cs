namespace TimeMachine.Api.Endpoints.Cluster;

/// <summary>Whether a node may be stopped now.</summary>
internal readonly struct StopCheckResponse(StopReply check)
{
    /// <summary>True if every vnode and the system group keep a majority without the node, and it could return.
    /// </summary>
    public bool MayStop => check.MayStop;

    /// <summary>The result, for people.</summary>
    /// <example>every vnode and the system group keep their majority</example>
    public string Reason => check.Reason;

    /// <summary>The numbers of the vnodes that would have no majority, or have none already.</summary>
    public IEnumerable<int> EndangeredVnodes => check.EndangeredVNodes;

    /// <summary>True if the system group would have no majority.</summary>
    public bool SystemGroupEndangered => check.IsSystemGroupEndangered;

    /// <summary>True if waiting does not help, because the cluster keeps fewer than three replicas.</summary>
    public bool OutageUnavoidable => check.IsOutageUnavoidable;

    /// <summary>True if the node is drained or stopping.</summary>
    public bool Drained => check.IsDrained;

    /// <summary>The number of vnodes that the node leads, plus one if it leads the system group.</summary>
    public int Leaders => check.LeaderCount;

    /// <summary>The number of vnodes that have or may have a replica on the node, plus one for the system group.
    /// At 0, the disk of a removed node is no longer needed.</summary>
    public int Memberships => check.MemberCount;
}
