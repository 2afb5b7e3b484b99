using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Cluster;

/// <content>
/// The plan stores the number of a batch that was synced on the node's disk. If an older copy of both directories is
/// restored, for example with a snapshot of the machine, only this number shows that acknowledged entries are missing.
/// </content>
internal sealed partial class NodeService
{
    private static readonly TimeSpan NoteDiskEvery = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan NoteDiskMax = TimeSpan.FromSeconds(2);

    private async Task NoteDiskAlwaysAsync()
    {
        using var timer = new PeriodicTimer(NoteDiskEvery, _time);
        do
        {
            await NoteDiskAsync(_host!, _stopping.Token);
        }
        while (await timer.WaitForNextTickAsync(_stopping.Token));
    }

    /// <summary>Stores the disk's mark in the plan. If the SQL database is down, the plan keeps the previous mark,
    /// which is still valid.</summary>
    private async Task NoteDiskAsync(NodeHost host, CancellationToken token)
    {
        var mark = (await host.ReadStateAsync()).Mark;
        if (mark.Tag == 0)
        {
            return;
        }

        try
        {
            await PlanGrain().NoteDiskAsync(Name, mark.Tag, mark.Batch).WaitAsync(NoteDiskMax, _time, token);
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            LogDiskNotNoted(error.Message);
        }
    }
}
