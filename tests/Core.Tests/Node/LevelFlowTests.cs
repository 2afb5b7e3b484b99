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
    public void A_message_is_not_written_before_the_cluster_reached_the_level_of_its_kind()
    {
        var message = new NodeMessage(
            NodeMessageKind.OpenAttempts, new NodeId(1), GroupId.System, ReplicaId.None, default);

        Assert.Throws<InvariantViolationException>(() => message.Encode(new()));
        Assert.NotEmpty((message with { Level = FeatureLevel.OpenAttempts }).Encode(new()));
    }

    [Fact]
    public void A_leader_below_the_level_of_tags_refuses_a_job_instead_of_dropping_its_tags()
    {
        var world = new NodeWorld(engine: new EngineOptions { LevelMax = FeatureLevel.First });
        Assert.True(world.Answer(world.Ask(world.Leader!, NodeWorld.Put(1))).IsOk);

        var plain = world.Answer(world.Create(world.Nodes[0], 0, "plain"));
        var tagged = world.Answer(world.Create(world.Nodes[0], 0, "tagged", tags: JobTags.Of([new("customer", "7")])));

        Assert.Equal((ErrorCode.None, ErrorCode.Unavailable), (plain.Code, tagged.Code));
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
