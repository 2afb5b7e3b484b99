using TimeMachine.Storage.Files;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>A vnode that is damaged or replaced does not disturb the other vnodes of its node.</summary>
public sealed class DamagedVNodeTests
{
    private static readonly GroupId First = new(1);
    private static readonly GroupId Third = new(3);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Damaged_vnodes_of_a_lone_node_leave_the_others_their_checkpoints(int damagedCount)
    {
        using var cluster = ALoneNode();
        var node = cluster[1];
        for (var job = 0; job < 40; job++)
        {
            cluster.Create(job % 3, $"{job}", delayMs: 3_600_000, metaBytes: 400);
        }

        cluster.RunUntil(() => MachineCluster.Groups.All(group =>
            node.Loop.CheckpointOf(group) == node.Core.Find(group)!.Point.Index));
        for (var vnode = 0; vnode < damagedCount; vnode++)
        {
            RowDamage.FlipEveryPage(cluster, node: 1, new GroupId(vnode + 1));
            Assert.Equal(ErrorCode.VNodeDamaged, cluster.Get(vnode, $"{vnode}").Code);
        }

        for (var job = 0; job < 60; job++)
        {
            cluster.Create(2, $"new{job}", delayMs: 3_600_000, metaBytes: 400);
        }

        Assert.Equal(damagedCount, node.Loop.Stopped.Count);
        cluster.RunUntil(() => node.Loop.CheckpointOf(Third) == node.Core.Find(Third)!.Point.Index);
        Assert.Equal(0, node.Core.CallCount);
    }

    [Fact]
    public void A_damaged_entry_in_the_log_of_a_lone_node_stops_its_vnode_and_not_the_node()
    {
        using var cluster = new MachineCluster
        {
            Checkpoints = new() { EntriesMax = 10_000_000, AgeMsMax = 10_000_000 },
            Log = new()
            {
                SegmentBytes = 64 * 1024,
                SlotsMax = 64,
                RetainBytes = 64 * 1024,
                RetainMs = 1,
                ReserveBytes = 64 * 1024,
                BatchBytesMax = 64 * 1024,
            },
        };
        var node = cluster.Start(1, forms: true);
        cluster.Admit(1);
        cluster.PutRoute();
        var index = cluster.Create(0, "a", delayMs: 1_000, metaBytes: 400).Version.Index;
        cluster.RunUntil(() => node.Core.Engine.Log.TryLocate(First, index, out _));
        Assert.True(node.Core.Engine.Log.TryLocate(First, index, out var place));
        RowDamage.Flip(Path.Combine(cluster.LogOf(1), $"{place.Slot:D5}.log"), place.Offset + 100);

        // Until the oldest segment is used again, which reads the entry.
        for (var job = 0; node.Loop.Stopped.Count == 0; job++)
        {
            cluster.Create(1, $"{job}", delayMs: 3_600_000, metaBytes: 4_000);
        }

        Assert.Equal(First, Assert.Single(node.Loop.Stopped.Keys));
        var end = node.Loop.Now + 2_000;
        cluster.RunUntil(() => node.Loop.Now > end);
        Assert.Equal(ErrorCode.None, cluster.Create(1, "other", delayMs: 3_600_000).Code);
    }

    [Fact]
    public void A_replica_may_be_replaced_while_its_node_holds_applies_back()
    {
        var disk = new FaultyFileSystem(RealFileSystem.EndingTheProcess());
        using var cluster = new MachineCluster
        {
            Checkpoints = new() { EntriesMax = 20, AgeMsMax = 500, FreshBytesMax = 60_000 },
        };
        cluster.Disks[2] = disk;
        cluster.Start(1, forms: true);
        cluster.PutRoute();
        var node = cluster.Start(2);
        var replicas = MachineCluster.Groups.ToDictionary(group => group, group => cluster.AddLearner(2, group));
        cluster.RunUntil(() => MachineCluster.Groups.All(group => cluster.HasCaughtUp(2, group)));
        using var gate = disk.HoldAt(DiskOperation.Rename, name: "manifest");
        var number = 0;
        while (!node.Core.IsApplyBlocked)
        {
            cluster.Create(0, $"{++number}", delayMs: 3_600_000, metaBytes: 1_000);
        }

        for (var job = 0; job < 10; job++)
        {
            cluster.Create(2, $"{++number}", delayMs: 3_600_000);
        }

        var turns = 0;
        cluster.RunUntil(() => ++turns > 50);
        node.Loop.Drop(Third);
        cluster.Remove(2, Third, replicas[Third]);
        cluster.AddLearner(2, Third);
        cluster.RunUntil(() => node.Core.Engine.Find(Third) is { } raft && raft.Log.LastIndex.Value > 0);

        gate.Open();

        cluster.RunUntil(() => cluster.HasCaughtUp(2, Third));
    }

    private static MachineCluster ALoneNode()
    {
        var cluster = new MachineCluster();
        cluster.Start(1, forms: true);
        cluster.PutRoute();
        return cluster;
    }
}
