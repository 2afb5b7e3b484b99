using TimeMachine.Core.Node;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>One replica's part of the response to a <see cref="ChangeQuery"/>; see <see cref="ReplicaChanges"/>.
/// </summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.vnode-changes")]
internal sealed record VNodeChanges
{
    [Id(0)]
    public int VNode { get; init; }

    [Id(1)]
    public int Node { get; init; }

    [Id(2)]
    public long Floor { get; init; }

    [Id(3)]
    public long Head { get; init; }

    /// <inheritdoc cref="ReplicaChanges.LeaderEnd"/>
    [Id(4)]
    public long? LeaderEnd { get; init; }

    /// <summary>The position after the changes that were searched; null if the replica has not served the reader.
    /// </summary>
    [Id(5)]
    public long? Next { get; init; }

    /// <summary>The matching changes before <see cref="Next"/>, in order.</summary>
    [Id(6)]
    public (long Position, JobEvent Event)[] Events { get; init; } = [];
}
