using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The feature level on its way from the system group to all nodes.</summary>
public sealed class LevelFlowTests
{
    private readonly NodeWorld _world = new();

    [Fact]
    public void All_nodes_agree_on_the_newest_level()
    {
        _world.RunUntil(() => _world.Nodes.TrueForAll(node => node.Core.Engine.Level == FeatureLevel.Newest));

        Assert.Equal(FeatureLevel.Newest, _world.Leader!.Core.SystemMachine!.Level);
    }

    [Fact]
    public void A_new_node_has_the_floor_before_any_level_is_agreed()
    {
        var node = new TestNode(1, NodeWorld.Options).Core;

        Assert.Equal(FeatureLevel.Floor, node.Engine.Level);
    }

    [Fact]
    public void A_node_takes_nothing_of_a_cluster_whose_level_it_cannot_read()
    {
        var newer = new FeatureLevel((ushort)(FeatureLevel.Newest.Value + 1));
        var node = _world.Nodes[0].Core;
        var message = new NodeMessage(
            NodeMessageKind.DatabaseUsage, new NodeId(2), GroupId.System, ReplicaId.None, default)
        {
            Level = newer,
        };

        Assert.Equal(ErrorCode.VersionTooOld, node.Receive(message.Encode(new()), _world.Now, new NodeOutput()));

        Assert.Equal(newer, node.Engine.LevelMissing);
        Assert.True(node.Engine.Level < newer);
    }
}
