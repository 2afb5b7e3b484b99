using Microsoft.Extensions.Hosting;

namespace TimeMachine.Client;

/// <summary>Treats the cancellation of a background service as a normal end. After a failed start, a host cancels its
/// services without stopping them, and would log each cancellation as a critical error.</summary>
internal abstract class ApplicationService : BackgroundService
{
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var run = RunAsync(stoppingToken);
        await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!run.IsCanceled || !stoppingToken.IsCancellationRequested)
        {
            await run.ConfigureAwait(false);
        }
    }

    protected abstract Task RunAsync(CancellationToken stoppingToken);
}
