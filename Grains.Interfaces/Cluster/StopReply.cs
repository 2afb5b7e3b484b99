using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Whether a node may be stopped now. It holds until another node stops or fails.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.stop-reply")]
public sealed record StopReply : Reply
{
    /// <summary>Whether every vnode and the system group keep a majority without the node, and it could return.
    /// </summary>
    [Id(0)]
    public bool MayStop { get; init; }

    /// <summary>The result, for people.</summary>
    [Id(1)]
    public string Reason { get; init; } = "";

    /// <summary>The numbers of the vnodes that would have no majority, ascending.</summary>
    [Id(2)]
    public ImmutableArray<int> EndangeredVNodes { get; init; } = [];

    /// <summary>Whether the system group would have no majority.</summary>
    [Id(3)]
    public bool IsSystemGroupEndangered { get; init; }

    /// <summary>Whether waiting does not help, because the cluster keeps fewer than three replicas.</summary>
    [Id(4)]
    public bool IsOutageUnavoidable { get; init; }

    /// <summary>Whether the node is drained or stopping.</summary>
    [Id(5)]
    public bool IsDrained { get; init; }

    /// <summary>The number of groups that the node leads: vnodes and the system group.</summary>
    [Id(6)]
    public int LeaderCount { get; init; }

    /// <summary>The number of groups that have a member on the node, or cannot prove that they have none.</summary>
    [Id(7)]
    public int MemberCount { get; init; }
}
