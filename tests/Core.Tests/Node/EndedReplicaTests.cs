namespace TimeMachine.Core.Tests.Node;

public sealed class EndedReplicaTests
{
    [Fact]
    public void A_checkpoint_that_is_due_in_the_same_turn_ends_with_its_replica()
    {
        var world = new NodeWorld();
        var node = world.Nodes[0];
        node.Output.Checkpoints.AddRange([GroupId.System, NodeWorld.VNode(0)]);

        node.Core.Remove(NodeWorld.VNode(0), world.Now, node.Output);

        Assert.Equal([GroupId.System], node.Output.Checkpoints);
    }
}
