using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Flushes the outbox periodically, in real time.</summary>
internal sealed class OutboxService<TContext>(
    OutboxRelay<TContext> relay, TimeSpan pause, ILogger<OutboxRelay<TContext>> log) : BackgroundService
    where TContext : DbContext
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(pause);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            try
            {
                await relay.FlushAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (Exception error) when (error is not OutOfMemoryException && !stoppingToken.IsCancellationRequested)
            {
                OutboxLog.FlushFailed(log, error);
            }
        }
    }
}
