namespace TimeMachine.Grains.Placement;

/// <summary>
/// A grain with the key <c>…@{node}</c> runs only on the node of that name. It needs no grain directory: the lock on
/// the node's data directory guarantees that there is only one such node.
/// </summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.node-pinned")]
public sealed class NodePinnedStrategy : PlacementStrategy
{
    public override bool IsUsingGrainDirectory => false;
}
