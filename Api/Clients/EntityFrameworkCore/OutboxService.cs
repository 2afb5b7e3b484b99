using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Flushes the outbox periodically, in real time. With a test server, that server decides when.</summary>
internal sealed class OutboxService<TContext>(
    OutboxRelay<TContext> relay,
    TimeSpan pause,
    ILogger<OutboxRelay<TContext>> log,
    SteppedWorkers? testServer = null) : BackgroundService, ISteppedOutbox
    where TContext : DbContext
{
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (testServer is null)
        {
            return base.StartAsync(cancellationToken);
        }

        testServer.Outboxes.TryAdd(this, true);
        return Task.CompletedTask;
    }

    public override void Dispose()
    {
        testServer?.Outboxes.TryRemove(this, out _);
        base.Dispose();
    }

    public async Task<TimeSpan?> StepAsync(CancellationToken token) =>
        await TryFlushAsync(entriesAtOnce: 1, token).ConfigureAwait(false)
            ? await relay.FindNextTryAsync(token).ConfigureAwait(false)
            : null;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(pause);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            await TryFlushAsync(OutboxRelay<TContext>.EntriesAtOnce, stoppingToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryFlushAsync(int entriesAtOnce, CancellationToken token)
    {
        try
        {
            await relay.SendReadyAsync(entriesAtOnce, token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            OutboxLog.FlushFailed(log, error);
            return false;
        }
    }
}
