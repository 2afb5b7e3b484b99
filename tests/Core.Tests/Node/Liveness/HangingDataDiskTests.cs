using TimeMachine.Core.Cluster;
using TimeMachine.Core.Node;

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
    [InlineData(false)]
    [InlineData(true)]
    public void One_hanging_read_moves_the_leader_although_the_other_reads_end(bool hangs)
    {
        var disk = _pull.First.Core.Fitness.DataDisk;
        if (hangs)
        {
            disk.OnReadBegun(PullWorld.Group, FetchPriority.Bulk, World.Now);
        }

        for (var second = 0; second < 9; second++)
        {
            var read = disk.OnReadBegun(PullWorld.Group, FetchPriority.Bulk, World.Now);
            World.Run(1_000);
            DataDiskWatch.OnReadEnded(read);
        }

        Assert.Equal(hangs, _pull.Leader != _pull.First);
        Assert.Equal(hangs, _pull.First.Core.Fitness.IsDiskSlow);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Jobs_that_wait_for_a_read_or_for_a_checkpoint_move_the_leader_within_three_seconds(bool isRead)
    {
        var node = _pull.First;
        if (isRead)
        {
            node.Core.Fitness.DataDisk.OnReadBegun(PullWorld.Group, FetchPriority.Due, World.Now);
        }
        else
        {
            BeginCheckpoint(node, Budget);
        }

        RunWithQuickProbes(2_500);
        Assert.NotEqual(node, _pull.Leader);

        RunWithQuickProbes(2_000);
        Assert.Equal(DiskKinds.Data, node.Core.Fitness.SlowDisks);
    }

    [Fact]
    public void Long_fetches_from_a_quick_disk_move_no_leader()
    {
        for (var fetch = 0; fetch < 10; fetch++)
        {
            var read = _pull.First.Core.Fitness.DataDisk.OnReadBegun(PullWorld.Group, FetchPriority.Due, World.Now);
            RunWithQuickProbes(800);
            DataDiskWatch.OnReadEnded(read);
        }

        Assert.Equal(_pull.First, _pull.Leader);
        Assert.False(_pull.First.Core.Fitness.IsDiskSlow);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void A_merge_moves_the_leader_only_if_it_makes_no_progress(int rowsPerSecond, bool moves)
    {
        var rows = _pull.First.Rows[PullWorld.Group];
        rows.WriteProgress = 0;

        for (var second = 0; second < 34; second++)
        {
            Assert.True(second > 30 || _pull.Leader == _pull.First);
            World.Run(1_000);
            rows.WriteProgress += rowsPerSecond;
        }

        Assert.Equal(moves, _pull.Leader != _pull.First);
        Assert.Equal(moves, _pull.First.Core.Fitness.IsDiskSlow);
    }

    [Fact]
    public void A_hanging_checkpoint_that_fills_the_memory_leaves_the_other_vnodes_working()
    {
        var node = World.Nodes[0];
        node.Rows[PullWorld.Group].WriteProgress = 0;
        BeginCheckpoint(node, Budget);
        Assert.Equal(ErrorCode.Overloaded, World.Answer(World.Create(node, vnode: 0, "early")).Code);

        World.Run(9_000);

        Assert.True(World.Answer(World.Create(node, vnode: 0, "late")).IsOk);
        Assert.NotEqual(node, _pull.Leader);
        Assert.True(node.Core.Fitness.IsDiskSlow);
    }

    private void RunWithQuickProbes(int forMs)
    {
        for (var end = World.Now + forMs; World.Now < end; World.Run(50))
        {
            World.Nodes.FindAll(node => node.Core.Fitness.Disks.TryBeginProbe(World.Now))
                .ForEach(node => node.Core.Fitness.Disks.OnProbeEnded(World.Now));
        }
    }

    private void BeginCheckpoint(TestNode node, long bytes)
    {
        node.Rows[PullWorld.Group].ExtraBytes = bytes;
        Assert.True(World.Answer(World.Create(_pull.Leader, PullWorld.VNode, $"for-{node.Id}")).IsOk);
        World.Run(200);
        node.Rows[PullWorld.Group].ExtraBytes = 0;
    }
}
