namespace TimeMachine.Core.Tests.Node;

/// <summary>A node's checkpoints or reads do not end, while its log disk works.</summary>
public sealed class HangingDataDiskTests
{
    private static readonly long Budget = NodeWorld.Options.Checkpoints.FreshBytesMax;
    private readonly PullWorld _pull = new();

    private NodeWorld World => _pull.World;

    [Fact]
    public void A_node_that_can_accept_no_job_hands_its_vnode_over()
    {
        BeginCheckpoint(_pull.First, Budget / 8 * 7);

        World.Run(9_000);

        Assert.NotEqual(_pull.First, _pull.Leader);
        Assert.True(_pull.First.Core.Fitness.IsDiskSlow);
        _pull.CreateDue("2");
    }

    [Fact]
    public void A_leader_of_the_system_group_that_can_apply_nothing_steps_down()
    {
        var node = World.Leader!;
        BeginCheckpoint(node, Budget);
        node.IsApplyHeld = true;
        World.Ask(node, NodeWorld.Put(2));

        World.Run(3_000);
        Assert.DoesNotContain(World.Nodes, any => any.Core.Gate.IsConfirmed(World.Now));

        World.Run(6_000);
        Assert.NotEqual(node, World.Leader);
        Assert.All(World.Nodes.Except([node]), other => Assert.True(other.Core.Gate.IsConfirmed(World.Now)));
    }

    [Fact]
    public void A_long_checkpoint_moves_no_leader_while_memory_is_free()
    {
        BeginCheckpoint(_pull.First, Budget / 2);

        World.Run(9_000);

        Assert.Equal(_pull.First, _pull.Leader);
        Assert.False(_pull.First.Core.Fitness.IsDiskSlow);
    }

    [Fact]
    public void If_all_nodes_are_full_and_have_their_routes_the_leader_stays()
    {
        World.Nodes.ForEach(static node => node.Rows[PullWorld.Group].ExtraBytes = Budget);
        BeginCheckpoint(_pull.First, Budget);

        World.Run(9_000);

        Assert.All(World.Nodes, static node => Assert.True(node.Core.Fitness.IsDiskSlow));
        Assert.Equal(_pull.First, _pull.Leader);
    }

    [Theory]
    [InlineData(1_000, false)]
    [InlineData(9_000, true)]
    public void Waiting_reads_move_the_leader_only_if_none_ends(int readMs, bool moves)
    {
        var disk = _pull.First.Core.Fitness.DataDisk;
        disk.OnFetchBegun(World.Now);

        for (var ms = 0; ms < 9_000; ms += readMs)
        {
            disk.OnFetchBegun(World.Now);
            World.Run(readMs);
            disk.OnFetchEnded(World.Now);
        }

        Assert.Equal(moves, _pull.Leader != _pull.First);
    }

    private void BeginCheckpoint(TestNode node, long bytes)
    {
        node.Rows[PullWorld.Group].ExtraBytes = bytes;
        Assert.True(World.Answer(World.Create(_pull.Leader, PullWorld.VNode, $"for-{node.Id}")).IsOk);
        World.Run(200);
        node.Rows[PullWorld.Group].ExtraBytes = 0;
    }
}
