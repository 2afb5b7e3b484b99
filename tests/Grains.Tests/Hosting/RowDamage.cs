using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>Damages the files of a node that runs.</summary>
internal static class RowDamage
{
    private const int PageBytes = 4_096;

    /// <summary>Flips a bit in every page of a group's rows, and makes sure that the next read of a row sees it.
    /// </summary>
    /// <remarks>A leader's sweep reads rows at any time, and the cache would go on serving their blocks.</remarks>
    public static void FlipEveryPage(MachineCluster cluster, int node, GroupId group)
    {
        var paths = Directory.GetDirectories(Path.Combine(cluster.DataOf(node), "store"), $"{group.Value}-*")
            .SelectMany(static store => Directory.GetFiles(store, "*.z", SearchOption.AllDirectories)).ToList();
        Assert.NotEmpty(paths);
        foreach (var path in paths)
        {
            for (var at = 0L; at < new FileInfo(path).Length; at += PageBytes)
            {
                Flip(path, at);
            }
        }

        AwaitRunningReads(cluster, node);
        cluster[node].Machine.Stores.Blocks.ReleaseIdle(nowSeconds: int.MaxValue, idleSeconds: 0);
        cluster[node].Machine.Stores.Rows.Clear();
    }

    public static void Flip(string path, long offset)
    {
        using var file = File.OpenHandle(
            path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[1];
        RandomAccess.Read(file, bytes, offset);
        bytes[0] ^= 0x10;
        RandomAccess.Write(file, bytes, offset);
    }

    /// <summary>Occupies all reading threads at once, which is possible only after their earlier reads.</summary>
    private static void AwaitRunningReads(MachineCluster cluster, int node)
    {
        IBackground background = cluster[node].Machine;
        var gate = new object();
        var leftCount = cluster.JobStore.ReadsAtOnceMax;
        for (var i = 0; i < cluster.JobStore.ReadsAtOnceMax; i++)
        {
            background.Fetch(FetchPriority.Bulk, Occupy);
        }

        cluster.RunUntil(() => Volatile.Read(ref leftCount) == 0);

        void Occupy()
        {
            lock (gate)
            {
                leftCount--;
                Monitor.PulseAll(gate);
                while (leftCount > 0)
                {
                    Monitor.Wait(gate);
                }
            }
        }
    }
}
