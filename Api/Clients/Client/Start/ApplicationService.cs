using Microsoft.Extensions.Hosting;

namespace TimeMachine.Client;

/// <summary>Background work that ends quietly. A host whose start has failed cancels its services without a stop, and
/// would log each cancellation as a critical error beside the real cause.</summary>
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
