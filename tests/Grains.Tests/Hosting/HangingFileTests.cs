using TimeMachine.Core.Loop;
using TimeMachine.Storage.Files;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>The writes of one store hang, with real files and threads.</summary>
public sealed class HangingFileTests
{
    private const int MemoryBytes = 200_000;
    private static readonly GroupId Hanging = new(1);
    private static readonly GroupId Neighbour = new(3);

    [Fact]
    public void The_other_vnodes_keep_their_checkpoints_memory_and_log_and_the_vnode_catches_up_afterwards()
    {
        var disk = new FaultyFileSystem(RealFileSystem.EndingTheProcess());
        using var cluster = new MachineCluster
        {
            Checkpoints = new() { EntriesMax = 20, AgeMsMax = 500, FreshBytesMax = MemoryBytes, AtOnceMax = 1 },
        };
        cluster.Disks[2] = disk;
        cluster.Start(1, forms: true);
        cluster.PutRoute();
        var node = cluster.Start(2);
        MachineCluster.Groups.ToList().ForEach(group => cluster.AddLearner(2, group));
        cluster.RunUntil(() => MachineCluster.Groups.All(group => cluster.HasCaughtUp(2, group)));
        var store = Directory.GetDirectories(Path.Combine(cluster.DataOf(2), "store"), $"{Hanging.Value}-*").Single();
        using var gate = disk.HoldAt(DiskOperation.Sync, below: store);

        CreateLarge(cluster, vnode: 0, count: 120);
        cluster.RunUntil(() => NodeReports.Of(node.Loop, isStopping: false).IsDiskSlow);
        CreateLarge(cluster, vnode: 2, count: 30);

        cluster.RunUntil(() => cluster.HasCaughtUp(2, Neighbour)
            && node.Loop.CheckpointOf(Neighbour) == node.Core.Find(Neighbour)!.Point.Index);
        Assert.False(node.Core.Engine.Log.IsAtReserve);
        Assert.InRange(node.Core.Find(Hanging)!.Store.FreshBytes, 0, 2 * MemoryBytes);
        gate.Open();
        cluster.ShouldAgree();
    }

    private static void CreateLarge(MachineCluster cluster, int vnode, int count)
    {
        for (var job = 0; job < count; job++)
        {
            cluster.Create(vnode, $"{vnode}-{job}", delayMs: 3_600_000, metaBytes: 20_000);
        }
    }
}
