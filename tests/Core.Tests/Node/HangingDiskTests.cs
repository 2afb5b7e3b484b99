namespace TimeMachine.Core.Tests.Node;

/// <summary>The disk of the log hangs, and its process goes on.</summary>
public sealed class HangingDiskTests
{
    private readonly NodeWorld _world = new();

    public HangingDiskTests() => Assert.True(_world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(1))).IsOk);

    [Fact]
    public void A_leader_whose_disk_hangs_leads_no_more_until_it_is_back()
    {
        var old = _world.Leader!;
        old.IsDiskHanging = true;

        var put = _world.Ask(old, NodeWorld.Put(2));
        _world.Run(5_000);

        var next = _world.Leader!;
        Assert.NotEqual(old, next);
        Assert.False(old.Core.MayLead(_world.Now));
        Assert.True(_world.Answer(_world.Ask(next, NodeWorld.Put(3))).IsOk);
        old.IsDiskHanging = false;
        _world.Run(500);
        Assert.True(old.Core.MayLead(_world.Now));
        Assert.True(_world.IsAnswered(put));
    }

    [Fact]
    public void A_leader_stays_while_all_disks_hang_and_gives_way_once_the_others_are_back()
    {
        _world.RunUntil(() => _world.Nodes.TrueForAll(static node => node.Core.Engine.Level == FeatureLevel.Newest));
        var old = _world.Leader!;
        _world.Nodes.ForEach(static node => node.IsDiskHanging = true);

        _world.Ask(old, NodeWorld.Put(2));
        _world.Run(5_000);
        Assert.Equal(old, _world.Leader);

        _world.Nodes.ForEach(node => node.IsDiskHanging = node == old);
        _world.Run(2_000);
        Assert.NotEqual(old, _world.Leader!);
    }

    [Fact]
    public void The_only_voter_of_a_group_leads_on()
    {
        var node = _world.Nodes[0];
        node.IsDiskHanging = true;
        var create = _world.Create(node, 0, "a");
        _world.Run(5_000);
        Assert.False(_world.IsAnswered(create));

        node.IsDiskHanging = false;

        Assert.NotEqual(ErrorCode.NotLeader, _world.Answer(create).Code);
        Assert.True(node.Leads(NodeWorld.VNode(0)));
    }
}
