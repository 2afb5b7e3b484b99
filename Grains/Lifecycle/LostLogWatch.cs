using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Handles a lost log, and ends the node if the cluster cannot repair itself.</summary>
internal sealed partial class LostLogWatch(
    LocalNode local,
    NodeSurvey survey,
    NodeExit exit,
    NodeServiceOptions options,
    TimeProvider time,
    ILogger<LostLogWatch> log) : IBackgroundLoop
{
    private const int LeaderlessMsMax = 20_000;
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    /// <summary>Waits until the other nodes have refilled this one. If most nodes of the plan have lost their logs and
    /// the system group has no leader for 20 s, only an operator can restore the logs, so this node ends.</summary>
    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        if (!(await host.ReadStateAsync()).IsLogLost)
        {
            return;
        }

        LogLogLost(local.Name, options.Node.LogDirectory);
        var lost = new HashSet<NodeId>();
        var ledAt = time.GetTimestamp();
        using var timer = new PeriodicTimer(Every, time);
        while (await timer.WaitForNextTickAsync(stopping) && (await host.ReadStateAsync()).IsLogLost)
        {
            var reports = await survey.ReportsAsync(local.Plan!).WaitAsync(stopping);
            foreach (var report in reports.All)
            {
                // A node that has ended sends no report, and stays in the set.
                _ = report.IsLogLost ? lost.Add(report.Node) : lost.Remove(report.Node);
            }

            if (lost.Count <= local.Plan!.Nodes.Count(static node => node.IsIn) / 2
                || reports.LeaderOf(GroupId.System) is not null)
            {
                ledAt = time.GetTimestamp();
            }
            else if (time.GetElapsedTime(ledAt).TotalMilliseconds >= LeaderlessMsMax)
            {
                exit.Refuse(new InvalidDataException(
                    $"The log in '{options.Node.LogDirectory}' is not the one that belongs to "
                    + $"'{options.Node.DataDirectory}', and too many other nodes have lost theirs: nobody leads the "
                    + "cluster. Nothing was changed. Restore the log directories, then start the nodes again."));
                return;
            }
        }
    }

    [LoggerMessage(LogLevel.Error, "Node {Node} has lost its log: '{LogDirectory}' is empty, belongs to another node, "
        + "or is an older copy. Nothing was changed. The node starts without replicas, and the other nodes fill it "
        + "again. To prevent that, stop it now and restore the directory.")]
    private partial void LogLogLost(string node, string logDirectory);
}
