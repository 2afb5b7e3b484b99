namespace TimeMachine.Grains.Cluster;

/// <summary>A member as its group's leader sees it. <paramref name="IsHeard"/> is true if it responds;
/// <paramref name="LagEntries"/> counts the entries that it has not acknowledged.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.member-report")]
internal sealed record MemberReport(
    [property: Id(0)] ulong Replica,
    [property: Id(1)] int Node,
    [property: Id(2)] bool IsVoter,
    [property: Id(3)] bool IsHeard,
    [property: Id(4)] long LagEntries);
