namespace TimeMachine.EntityFrameworkCore;

/// <summary>Looks for stranded entries each minute, also in a process that does not flush its outbox.</summary>
internal sealed class OutboxWatchService(
    OutboxWatch watch, ApplicationStart start, TimeProvider time, SteppedWorkers? testServer = null)
    : ApplicationService
{
    public override Task StartAsync(CancellationToken cancellationToken) =>
        testServer is null ? base.StartAsync(cancellationToken) : Task.CompletedTask;

    /// <summary>Checks again at the stop, because a short process may end before its first check.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        await watch.ReportUnknownAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override Task RunAsync(CancellationToken stoppingToken) =>
        OwnFlow.RunAsync(() => WatchAsync(stoppingToken));

    private async Task WatchAsync(CancellationToken stoppingToken)
    {
        await start.WaitAsync(stoppingToken).ConfigureAwait(false);
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            await watch.ReportUnknownAsync(stoppingToken).ConfigureAwait(false);
            await watch.ReportUntakenAsync(stoppingToken).ConfigureAwait(false);
        }
    }
}
