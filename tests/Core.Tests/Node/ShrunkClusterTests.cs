using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Node;

public sealed class ShrunkClusterTests
{
    [Fact]
    public void The_last_node_of_a_cluster_follows_a_step_of_its_wall_clock()
    {
        var world = new NodeWorld();
        var last = world.Leader!;
        foreach (var node in world.Nodes.Where(node => node != last))
        {
            var removal = new ConfigurationChange(
                ConfigurationChangeKind.Remove, new ReplicaId((ulong)node.Id.Value), node.Id);
            Assert.Equal(ProposeStatus.Accepted, last.Core.Engine.ProposeConfiguration(GroupId.System, removal, out _));
            world.Run(500);
        }

        world.IsLost = _ => true;
        world.Run(500);
        var before = last.Core.Clock.Own(world.Now);

        last.WallErrorMs = 3_600_000;
        world.Run(10);

        Assert.Equal(before + 3_600_010, last.Core.Clock.Own(world.Now));
    }
}
