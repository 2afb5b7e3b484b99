using TimeMachine.Storage.Files;
using TimeMachine.Storage.Repair;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>The offline repair in a cluster of three nodes.</summary>
public sealed class LastCopyTests
{
    private const int JobCount = 120;
    private static readonly GroupId First = new(1);
    private static readonly int[] Nodes = [1, 2, 3];

    [Fact]
    public void If_all_replicas_are_damaged_the_one_that_the_operator_names_gives_its_rows_to_the_others()
    {
        using var cluster = AStoppedCluster();
        Array.ForEach(Nodes, node => Damage(cluster, node));

        var unnamed = Repair(cluster, []);
        var named = Repair(cluster, [First]);
        Array.ForEach(Nodes, node => cluster.Start(node));

        var keptCount = Enumerable.Range(0, JobCount).Count(job => cluster.Get(0, $"{job}").Code == ErrorCode.None);
        Assert.Equal([First], unnamed.LeftToPeers);
        Assert.Null(unnamed.File);
        Assert.InRange(keptCount, JobCount / 2, JobCount);
        Assert.Equal(keptCount, Assert.Single(named.Groups).KeptCount);
        cluster.Create(0, "new", delayMs: 3_600_000);
        cluster.ShouldAgree();
    }

    private static MachineCluster AStoppedCluster()
    {
        var cluster = new MachineCluster();
        cluster.Start(1, forms: true);
        cluster.Start(2);
        cluster.Start(3);
        cluster.Grow(2);
        cluster.Grow(3);
        Array.ForEach(Nodes, cluster.Admit);
        cluster.RunUntil(() => Nodes.All(node => cluster[node].Core.Engine.Level == FeatureLevel.Newest));
        cluster.PutRoute();
        for (var job = 0; job < JobCount; job++)
        {
            cluster.Create(0, $"{job}", delayMs: 3_600_000);
        }

        cluster.ShouldAgree();
        cluster.RunUntil(() => Nodes.All(node =>
            cluster[node].Loop.CheckpointOf(First) == cluster[node].Core.Find(First)!.Point.Index));
        Array.ForEach(Nodes, node => cluster[node].Core.Engine.Log.BeginRenewal(default));
        cluster.RunUntil(() => Nodes.All(node => cluster[node].Core.Engine.Log.FirstKept(First).Value > JobCount));
        cluster.RunUntil(() => Nodes.Select(node => cluster[node].Core.Engine.Log)
            .All(static log => !log.IsRenewing || log.SyncedBatch == log.SealedBatch));
        Array.ForEach(Nodes, cluster.Stop);
        return cluster;
    }

    /// <summary>Destroys the last page of the rows, which every start reads.</summary>
    private static void Damage(MachineCluster cluster, int node)
    {
        var store = Assert.Single(Directory.GetDirectories(Path.Combine(cluster.DataOf(node), "store"), "1-*"));
        var path = Assert.Single(Directory.GetFiles(store, "*.data.z", SearchOption.AllDirectories));
        RowDamage.Flip(path, new FileInfo(path).Length - 10);
        RowDamage.Flip(path, new FileInfo(path).Length - 11);
    }

    private static RepairReport Repair(MachineCluster cluster, GroupId[] lastCopies)
    {
        var options = new RepairOptions
        {
            DataDirectory = cluster.DataOf(2),
            LogDirectory = cluster.LogOf(2),
            Log = cluster.Log,
            Now = new UnixMs(cluster.Time.GetUtcNow().ToUnixTimeMilliseconds()),
            LastCopies = lastCopies,
        };
        return new NodeRepair(RealFileSystem.EndingTheProcess(), options).Run();
    }
}
