using System.ComponentModel;
using System.Diagnostics;

namespace TimeMachine.Chaos.Routines;

/// <summary>Freezes, starves and kills the processes of a cluster under load. Each method returns a text for the
/// report.</summary>
internal sealed class ProcessRoutines(ChaosCluster cluster, Report report)
{
    private const double CoreShare = 0.2;
    private static readonly TimeSpan Frozen = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ShareEvery = TimeSpan.FromMilliseconds(20);

    /// <summary>A node that was declared dead notices that within this time.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(6);

    private int EndCount => cluster.Nodes.Sum(static node => node.Ends);

    /// <summary>Freezes the node with most leaders for 20 s. No process may end.</summary>
    /// <param name="meanwhile">The node stays frozen until this has ended too.</param>
    public async Task<string> FreezeAsync(Func<Task> meanwhile)
    {
        var (node, ends) = (await cluster.MostLeadersAsync(), EndCount);
        Signals.Send(node.ProcessId, Signals.Stop);
        await Task.WhenAll(Task.Delay(Frozen), meanwhile());
        Signals.Send(node.ProcessId, Signals.Continue);
        var watch = Stopwatch.StartNew();
        await cluster.WaitCaughtUpAsync(node);
        var caughtUp = watch.Elapsed;
        await Task.Delay(Aftermath);
        report.Require(EndCount == ends, "a process ended");
        return FormattableString.Invariant(
            $"{node.Name} was frozen for {Frozen.TotalSeconds} s, and caught up after {caughtUp.TotalSeconds:F1} s");
    }

    /// <summary>Kills all nodes at once.</summary>
    public async Task<string> KillAllAsync()
    {
        var watch = await RestartAllAsync();
        await cluster.WaitReadyAsync();
        report.Compare(Slowdown.Start, watch.ElapsedMilliseconds, cluster.FirstStartMs);
        return "all were killed at once";
    }

    /// <summary>Kills all nodes at once, and again during their start, as soon as the first one responds.</summary>
    public async Task<string> KillAllTwiceAsync()
    {
        await RestartAllAsync();
        await ChaosCluster.WaitUntilAsync("a node to respond", async () =>
            (await Task.WhenAll(cluster.Nodes.Select(static node => node.ReadAsync("/livez")))).Any(IsResponse));
        return $"{await KillAllAsync()}, twice";

        static bool IsResponse(string? body) => body is not null;
    }

    /// <summary>Kills all nodes, and gives each new process a fifth of a core until all are ready. None may end.
    /// </summary>
    public async Task<string> StarveAsync()
    {
        var watch = await RestartAllAsync();
        var ends = EndCount;
        var ready = cluster.WaitReadyAsync();
        await Task.WhenAll(cluster.Nodes.Select(node => LimitAsync(node.ProcessId, () => ready.IsCompleted)));
        await ready;
        var took = watch.Elapsed;
        await Task.Delay(Aftermath);
        report.Require(EndCount == ends, "a process ended");
        return FormattableString.Invariant(
            $"all started with {CoreShare} cores each, and were ready after {took.TotalSeconds:F1} s");
    }

    /// <summary>Stops a process whenever it has used more than its share, as a control group does.</summary>
    private static async Task LimitAsync(int id, Func<bool> isOver)
    {
        using var process = Process.GetProcessById(id);
        var (watch, used, credit) = (Stopwatch.StartNew(), process.TotalProcessorTime, TimeSpan.Zero);
        try
        {
            while (!isOver())
            {
                var (passed, before) = (watch.Elapsed, used);
                watch.Restart();
                used = process.TotalProcessorTime;

                // Unused time is not saved for later.
                credit = (credit < ShareEvery ? credit : ShareEvery) + (passed * CoreShare) - (used - before);
                Signals.Send(id, credit < TimeSpan.Zero ? Signals.Stop : Signals.Continue);
                await Task.Delay(ShareEvery);
            }

            Signals.Send(id, Signals.Continue);
        }
        catch (Exception error) when (error is InvalidOperationException or Win32Exception && process.HasExited)
        {
            // The caller counts the processes that have ended.
            return;
        }
    }

    /// <summary>Returns a watch that runs since the kill, once the supervisors have started all nodes again.</summary>
    private async Task<Stopwatch> RestartAllAsync()
    {
        var restarts = cluster.Nodes.Select(static node => node.Restarts).ToList();
        cluster.Nodes.ToList().ForEach(static node => node.Kill());
        var watch = Stopwatch.StartNew();
        await Task.WhenAll(cluster.Nodes.Zip(restarts, ChaosCluster.WaitRestartedAsync));
        return watch;
    }
}
