using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;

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
    public void No_schedule_and_no_key_is_accepted_until_the_first_start_has_agreed_on_a_level()
    {
        var world = new NodeWorld(engine: new() { LevelMax = FeatureLevel.Floor }, expectedNodes: 3);
        var (leader, node) = (world.Leader!, world.Nodes[0]);
        var pause = new ChangeSchedule { Key = JobKey.Of("shop", "c", "s"), Command = new PauseSchedule() };
        var revoke = new DeleteKey { KeyId = "k" };
        var admission = leader.Core.SystemMachine!.Nodes.NewestAdmission;

        var before = Ask(token: 1_000);
        world.Answer(world.Ask(leader, new RaiseLevel { Level = FeatureLevel.Floor, NewestAdmission = admission }));
        world.RunUntil(() => world.Nodes.TrueForAll(static other => !other.Core.IsFirstStart));

        Assert.Equal([ErrorCode.Unavailable, ErrorCode.Unavailable], before);
        Assert.DoesNotContain(ErrorCode.Unavailable, Ask(token: 1_001));

        ErrorCode[] Ask(ulong token)
        {
            node.Core.Call(token, NodeWorld.VNode(0), pause, world.Now, node.Output);
            return [world.Answer(token).Code, world.Answer(world.Ask(leader, revoke)).Code];
        }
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
