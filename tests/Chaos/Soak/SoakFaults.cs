using System.Diagnostics;
using TimeMachine.Chaos.Routines;

namespace TimeMachine.Chaos.Soak;

/// <summary>Injects faults in a seeded order, in which each kind occurs once before any is repeated.</summary>
internal sealed class SoakFaults(ChaosCluster cluster, int seed, Report report)
{
    private readonly Random _random = new(seed);
    private Queue<Func<Task<string>>> _next = new();

    /// <summary>The node that is measured. It may be frozen, but a restart would hide its leaks.</summary>
    public NodeProcess Spared => cluster.Nodes[0];

    /// <summary>The number of processes that the faults have ended.</summary>
    public int EndCount { get; private set; }

    /// <summary>Injects a fault, waits until the cluster has recovered, and describes what happened.</summary>
    public Task<string> InjectAsync()
    {
        if (_next.Count == 0)
        {
            Func<Task<string>>[] faults =
            [
                () => RestartAsync("was killed", static node => node.KillAndStopAsync()),
                () => RestartAsync("was restarted", static node => node.StopAsync()),
                () => RestartAsync("got an empty disk", DestroyDiskAsync),
                () => new ProcessRoutines(cluster, report).FreezeAsync(static () => Task.CompletedTask),
            ];
            _random.Shuffle(faults);
            _next = new(faults);
        }

        return _next.Dequeue()();
    }

    private static async Task DestroyDiskAsync(NodeProcess node)
    {
        await node.KillAndStopAsync();
        Directory.Delete(Path.Combine(node.Directory, "data"), recursive: true);
        Directory.Delete(Path.Combine(node.Directory, "raft"), recursive: true);
    }

    private async Task<string> RestartAsync(string what, Func<NodeProcess, Task> end)
    {
        var (node, watch) = (cluster.Nodes[_random.Next(1, cluster.Nodes.Count)], Stopwatch.StartNew());
        EndCount++;
        await end(node);
        node.StartAgain();
        await ChaosCluster.WaitReadyAsync(node);
        await cluster.WaitCaughtUpAsync(node);
        return $"{node.Name} {what}, and caught up after {watch.Elapsed.TotalSeconds:F0} s";
    }
}
