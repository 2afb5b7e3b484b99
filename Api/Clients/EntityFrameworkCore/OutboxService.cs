using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Flushes the outbox after commits, and periodically in real time. A test server triggers the flushes itself.
/// </summary>
/// <remarks>Each database has its own loop, so one that is slow or down delays no other.</remarks>
internal sealed class OutboxService<TContext>(
    OutboxRelay<TContext> relay,
    OutboxWatch watch,
    ILogger<OutboxRelay<TContext>> log,
    IServiceProvider services) : ApplicationService, ISteppedOutbox
    where TContext : DbContext
{
    private const string ListFailure = "The tenants of the outbox could not be listed. The last list stays in use.";

    /// <summary>Hundreds of tenants can fail together, so each is tried and logged less often.</summary>
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LogEvery = TimeSpan.FromMinutes(1);

    /// <summary>When each failure that still lasts was last logged.</summary>
    private readonly ConcurrentDictionary<string, long> _loggedAt = new();

    private OutboxDatabases<TContext> Databases { get; } = relay.FindDatabases();

    private TimeSpan Pause { get; } = services.GetRequiredService<OutboxPause<TContext>>().Length;

    private SteppedWorkers? TestServer { get; } = services.GetService<SteppedWorkers>();

    private ApplicationStart Start { get; } = services.GetRequiredService<ApplicationStart>();

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (TestServer is null)
        {
            return base.StartAsync(cancellationToken);
        }

        TestServer.Outboxes.TryAdd(this, true);
        return Task.CompletedTask;
    }

    public override void Dispose()
    {
        TestServer?.Outboxes.TryRemove(this, out _);
        base.Dispose();
    }

    public Task<TimeSpan?> StepAsync(CancellationToken token) => OwnFlow.RunAsync(() => FlushOnceAsync(token));

    protected override Task RunAsync(CancellationToken stoppingToken) =>
        OwnFlow.RunAsync(() => RelayAsync(stoppingToken));

    private async Task<TimeSpan?> FlushOnceAsync(CancellationToken token)
    {
        await TryListAsync(token).ConfigureAwait(false);
        var waits = new List<TimeSpan?>();
        foreach (var database in Databases.All)
        {
            if (await TryFlushAsync(database, entriesAtOnce: 1, token).ConfigureAwait(false))
            {
                waits.Add(await relay.FindNextTryAsync(database, token).ConfigureAwait(false));
            }
        }

        await watch.ReportUnknownAsync(token).ConfigureAwait(false);
        return waits.Min();
    }

    private async Task RelayAsync(CancellationToken stoppingToken)
    {
        await Start.WaitAsync(stoppingToken).ConfigureAwait(false);
        var loops = new Dictionary<OutboxDatabase, Task>();
        try
        {
            await SuperviseAsync(loops, stoppingToken).ConfigureAwait(false);
        }
        finally
        {
            await Task.WhenAll(loops.Values).ConfigureAwait(false);
        }
    }

    private async Task SuperviseAsync(Dictionary<OutboxDatabase, Task> loops, CancellationToken token)
    {
        StartLoops(loops, token);
        long? listedAt = null;
        using var timer = new PeriodicTimer(Pause);
        while (await timer.WaitForNextTickAsync(token).ConfigureAwait(false))
        {
            if (listedAt is not { } last || Stopwatch.GetElapsedTime(last) >= Databases.ListEvery)
            {
                await TryListAsync(token).ConfigureAwait(false);
                listedAt = Stopwatch.GetTimestamp();
            }

            await watch.ReportUnknownAsync(token).ConfigureAwait(false);
            StartLoops(loops, token);
        }
    }

    private void StartLoops(Dictionary<OutboxDatabase, Task> loops, CancellationToken token)
    {
        foreach (var (removed, _) in loops.Where(static loop => loop.Value.IsCompletedSuccessfully).ToList())
        {
            loops.Remove(removed);
        }

        // The first flushes are spread over one pause, so that the databases are not all read at once.
        var added = Databases.All.Where(database => !loops.ContainsKey(database)).ToList();
        foreach (var (index, database) in added.Index())
        {
            var delay = Pause * (index + 1) / added.Count;
            loops[database] = Task.Run(() => PollAsync(database, delay, token), token);
        }
    }

    private async Task PollAsync(OutboxDatabase database, TimeSpan delay, CancellationToken token)
    {
        await database.PauseAsync(delay, token).ConfigureAwait(false);
        while (!database.IsRemoved)
        {
            var begun = Stopwatch.GetTimestamp();
            var isFlushed = await TryFlushAsync(database, OutboxSender.EntriesAtOnce, token).ConfigureAwait(false);
            if (!isFlushed && Databases.HasTenants)
            {
                await Task.Delay(PauseAfterFailure, token).ConfigureAwait(false);
            }

            await database.PauseAsync(Pause - Stopwatch.GetElapsedTime(begun), token).ConfigureAwait(false);
        }

        await FlushLastAsync(database, token).ConfigureAwait(false);
    }

    /// <summary>A tenant that is no longer listed gets one more flush. What that leaves behind is reported.</summary>
    private async Task FlushLastAsync(OutboxDatabase database, CancellationToken token)
    {
        _loggedAt.TryRemove(database.FailureText, out _);
        try
        {
            await relay.SendAsync(database, OutboxSender.EntriesAtOnce, token).ConfigureAwait(false);
            if (await database.CountEntriesAsync(token).ConfigureAwait(false) is > 0 and var count)
            {
                OutboxLog.LeftBehind(log, database.Tenant, count);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            OutboxLog.LastFlushFailed(log, database.Tenant, error);
        }
    }

    private Task<bool> TryListAsync(CancellationToken token) =>
        TryAsync(ListFailure, () => Databases.ListAsync(token), token);

    private Task<bool> TryFlushAsync(OutboxDatabase database, int entriesAtOnce, CancellationToken token) =>
        TryAsync(database.FailureText, () => relay.SendAsync(database, entriesAtOnce, token), token);

    private async Task<bool> TryAsync(string failureText, Func<Task> step, CancellationToken token)
    {
        try
        {
            await step().ConfigureAwait(false);
            _loggedAt.TryRemove(failureText, out _);
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            if (!_loggedAt.TryGetValue(failureText, out var last) || Stopwatch.GetElapsedTime(last) >= LogEvery)
            {
                _loggedAt[failureText] = Stopwatch.GetTimestamp();
                OutboxLog.FlushFailed(log, failureText, error);
            }

            return false;
        }
    }
}

/// <summary>The pause between two flushes. It is registered only if a background service flushes the outbox.</summary>
internal sealed record OutboxPause<TContext>(TimeSpan Length);
