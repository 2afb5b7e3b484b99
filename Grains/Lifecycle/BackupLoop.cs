using System.Diagnostics.Metrics;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Metrics;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Runs the backups of a node whose settings name a directory for them.</summary>
internal sealed class BackupLoop(
    NodeServiceOptions options,
    NodeBackups backups,
    BackupStatus status,
    Readiness readiness,
    IMeterFactory meters,
    TimeProvider time) : IBackgroundLoop
{
    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(5);

    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        if (options.Backup.Directory.Length == 0 || options.Use == NodeUse.Inspection)
        {
            return;
        }

        status.NoteNone(since: time.GetUtcNow());
        status.AddMetrics(meters.Create(NodeMetrics.MeterName));
        await WaitForStartAsync(host, stopping);
        while (true)
        {
            // A backup disk that hangs must not delay the node's stop.
            var pause = await Task.Run(() => backups.CheckAsync(stopping), stopping).WaitAsync(stopping);
            await Task.Delay(pause, time, stopping);
        }
    }

    /// <summary>A backup would skip the vnodes that wait for other starting nodes. A node with damage never becomes
    /// ready, and its intact vnodes still need a backup.</summary>
    private async Task WaitForStartAsync(NodeHost host, CancellationToken stopping)
    {
        var begun = time.GetTimestamp();
        while (!readiness.IsReady(out _) && time.GetElapsedTime(begun) < StartMax)
        {
            var report = await host.ReportAsync(isStopping: false).WaitAsync(stopping);
            if (report.Damaged.Count > 0)
            {
                return;
            }

            await Task.Delay(StartPause, time, stopping);
        }
    }
}
