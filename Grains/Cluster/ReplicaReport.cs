namespace TimeMachine.Grains.Cluster;

/// <summary>A replica as its node sees it.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.replica-report")]
internal sealed record ReplicaReport
{
    [Id(0)]
    public int Group { get; init; }

    [Id(1)]
    public ulong Replica { get; init; }

    [Id(2)]
    public long Term { get; init; }

    [Id(3)]
    public long ConfigurationIndex { get; init; }

    [Id(4)]
    public long CommitIndex { get; init; }

    /// <summary>Whether it leads and is in contact with a quorum.</summary>
    [Id(5)]
    public bool IsLeader { get; init; }

    /// <summary>Leader only: whether it would accept a membership change.</summary>
    [Id(6)]
    public bool IsChangeable { get; init; }

    /// <summary>Empty unless the replica leads.</summary>
    [Id(7)]
    public List<MemberReport> Members { get; init; } = [];
}
