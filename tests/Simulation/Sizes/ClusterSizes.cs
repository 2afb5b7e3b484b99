using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Sizes;

/// <summary>Prints what clusters of several sizes need, when idle and under the same load for each node.</summary>
/// <remarks>Messages are those of the peer links, without the calls of Orleans. Memory is the state of Core, without
/// job stores, sockets and the runtime.</remarks>
internal static class ClusterSizes
{
    private const int IdleSeconds = 3;
    private const int SmallRate = 10;
    private const int HighRate = 1_750;
    private static readonly LoadShape ManyRoutes = new(27, VNodeCount: 64, TimersPerNode: 200, LimitedRouteCount: 100);

    /// <exception cref="InvalidOperationException">A cluster has broken a rule, or never became idle.</exception>
    public static void Print(Action<string> print)
    {
        print("Idle clusters. Each figure is for one node: the median, and after a slash the maximum.");
        print($"{"nodes",5}{"vnodes",8}{"replicas",12}{"peers",10}{"messages/s",16}{"KiB/s",12}{"memory KiB",12}");
        (int Nodes, int VNodes)[] sizes = [(3, 64), (3, 1_024), (9, 1_024), (64, 1_024)];
        foreach (var (nodeCount, vnodeCount) in sizes)
        {
            var cluster = new SizedCluster(nodeCount, vnodeCount);
            cluster.Form();
            print($"{nodeCount,5}{vnodeCount,8}{MeasureIdleTraffic(cluster)}{MeasureMemoryKib(cluster),12}");
        }

        print("");
        print("Timers. Messages, bytes, syncs and turns are those of all nodes, for one operation.");
        print($"{"nodes",5}{"vnodes",8}{"timers/s/node",15}{"limited routes",16}{"operations/s",14}{"webhooks/s",12}"
            + $"{"messages",10}{"bytes",7}{"syncs",7}{"turns",7}{"busiest",9}{"system/s",10}{"p99 ms",8}");
        foreach (var shape in ListShapes().Append(ManyRoutes))
        {
            print(MeasureLoad(shape));
        }
    }

    private static IEnumerable<LoadShape> ListShapes() =>
        from rate in (int[])[SmallRate, HighRate]
        from limitedRouteCount in (int[])[0, 1]
        from nodeCount in (int[])[3, 9, 27]
        select new LoadShape(nodeCount, VNodeCount: 64, rate, limitedRouteCount);

    private static string MeasureLoad(LoadShape shape)
    {
        var milliseconds = shape.TimersPerNode switch
        {
            SmallRate => 10_000,
            HighRate => 500,
            _ => 2_000,
        };
        var counts = LoadCounts.Of(shape, milliseconds);
        return $"{shape.NodeCount,5}{shape.VNodeCount,8}{shape.TimersPerNode,15}{shape.LimitedRouteCount,16}"
            + $"{counts.OperationsPerSecond,14:F0}{counts.WebhooksPerSecond,12:F0}{counts.Messages,10:F2}"
            + $"{counts.Bytes,7:F0}{counts.Syncs,7:F2}{counts.Turns,7:F2}{counts.Busiest,9:F2}"
            + $"{counts.SystemPerSecond,10:F0}{counts.LatenessMs,8}";
    }

    private static string MeasureIdleTraffic(SizedCluster cluster)
    {
        cluster.Traffic.Clear();
        cluster.RunFor(IdleSeconds * 1_000);
        var byNode = cluster.Traffic.Messages.GroupBy(static message => message.Key.From).ToList();
        return $"{Spread(cluster.Nodes.Select(static each => each.Node.Core!.Replicas.Count)),12}"
            + $"{Spread(byNode.Select(static all => all.DistinctBy(static one => one.Key.To).Count())),10}"
            + $"{Spread(byNode.Select(static all => all.Count() / IdleSeconds)),16}"
            + $"{Spread(byNode.Select(static all => all.Sum(static one => one.Value) / IdleSeconds / 1_024)),12}";

        static string Spread(IEnumerable<int> values)
        {
            var sorted = values.Order().ToList();
            return $"{sorted[sorted.Count / 2]}/{sorted[^1]}";
        }
    }

    /// <summary>Kills the nodes that never ran a keeper, and returns the mean of the memory that this frees.</summary>
    private static long MeasureMemoryKib(SizedCluster cluster)
    {
        var killed = cluster.Nodes.FindAll(each => !cluster.HasRunKeeper(each.Node));
        var before = GC.GetTotalMemory(forceFullCollection: true);
        killed.ForEach(static each => each.Node.Host.Crash(CrashKind.ProcessKill));
        var after = GC.GetTotalMemory(forceFullCollection: true);
        GC.KeepAlive(cluster);
        return (before - after) / killed.Count / 1_024;
    }
}
