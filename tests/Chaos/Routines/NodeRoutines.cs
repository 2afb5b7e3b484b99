using System.Diagnostics;
using System.Globalization;

namespace TimeMachine.Chaos.Routines;

/// <summary>An operator goes through all nodes, and waits only for <c>/readyz</c> between them.</summary>
internal static class NodeRoutines
{
    public const string Disks = "disks";
    public const string Addresses = "addresses";

    private const int ReportTriesMax = 3;
    private static readonly TimeSpan ReportPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Starts each node with empty directories. Once ready, it must vote in all vnodes that it had.</summary>
    public static async Task ReplaceDisksAsync(Routine routine)
    {
        foreach (var node in routine.Cluster.Nodes)
        {
            var before = await CountVotesAsync(routine, node);
            await RestartAsync(routine, node, () =>
            {
                Directory.Delete(Path.Combine(node.Directory, "data"), recursive: true);
                Directory.Delete(Path.Combine(node.Directory, "raft"), recursive: true);
            });
            var after = await CountVotesAsync(routine, node);
            routine.Report.Require(after >= before, $"{node.Name} was ready with {after} of {before} votes");
        }
    }

    /// <summary>Restarts each node at another address, as Kubernetes does with its pods.</summary>
    public static async Task ChangeAddressesAsync(Routine routine)
    {
        foreach (var (index, node) in routine.Cluster.Nodes.Index())
        {
            var address = string.Create(CultureInfo.InvariantCulture, $"--Listen:SiloAddress=127.0.1.{index + 1}");
            await RestartAsync(routine, node, () => node.MoreSettings = [address]);
        }

        // The last node's leaders return to it, which is a part of its restart.
        await routine.Cluster.WaitAsync("leaders on each node", view => view.Nodes.All(node => node.LeaderCount > 0));
    }

    private static async Task RestartAsync(Routine routine, NodeProcess node, Action whileStopped)
    {
        await routine.Cluster.StopAsync(node);
        whileStopped();
        var watch = Stopwatch.StartNew();
        node.StartAgain();
        await ChaosCluster.WaitReadyAsync(node);
        var seconds = watch.Elapsed.TotalSeconds;
        routine.Report.Say(FormattableString.Invariant($"{node.Name} was ready after {seconds:F1} s"));
    }

    /// <summary>Counts by the node's own report, because a leader may be missing while the leadership moves.</summary>
    /// <remarks>A busy node can miss a request. The tries are few, because a node that was ready too early gains its
    /// votes meanwhile.</remarks>
    private static async Task<int> CountVotesAsync(Routine routine, NodeProcess node)
    {
        for (var tryCount = 0; tryCount < ReportTriesMax; tryCount++)
        {
            var view = await routine.Cluster.Client.GetClusterAsync();
            if (view.Find(node.Name) is { IsAlive: true })
            {
                return view.Replicas!.Count(replica =>
                    replica.Node == node.Name && replica.VNode is not null && replica.Role != "learner");
            }

            routine.Report.Say($"{node.Name} gave no report");
            await Task.Delay(ReportPause);
        }

        throw new TimeoutException($"{node.Name} was ready, but gave no report in {ReportTriesMax} tries");
    }
}
