using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Sends the entries of the outbox to the cluster. It is a singleton service.</summary>
public sealed class OutboxRelay<TContext>(
    IServiceScopeFactory scopes, TimeMachineClient client, TimeProvider time, ILogger<OutboxRelay<TContext>> log)
    where TContext : DbContext
{
    private const int DatabasesAtOnce = 16;

    /// <summary>Sends the entries that are ready now, also those of all tenants. An entry that fails stays in the
    /// outbox with its error. It is ready again after a pause of one second to one minute.</summary>
    /// <remarks>It runs outside the caller's transaction and request, so it sends only committed entries.</remarks>
    /// <returns>The number of entries that were sent.</returns>
    /// <exception cref="AggregateException">The outbox has tenants, and their list or some of their databases have
    /// failed. The other databases were flushed.</exception>
    public Task<int> FlushAsync(CancellationToken cancellationToken = default) =>
        OwnFlow.RunAsync(() => FlushCommittedAsync(cancellationToken));

    /// <summary>An application can create a relay without <c>AddOutbox</c>. It then has one database.</summary>
    internal OutboxDatabases<TContext> FindDatabases() =>
        FindSingleton<OutboxDatabases<TContext>>() ?? new(scopes, isPolled: false, tenants: null);

    /// <returns>The number of entries that were sent.</returns>
    internal async Task<int> SendAsync(OutboxDatabase database, int entriesAtOnce, CancellationToken token)
    {
        var lastId = await database.ReadLastIdAsync(token).ConfigureAwait(false);
        if (lastId == 0)
        {
            return 0;
        }

        var cluster = new OutboxJobs(client, FindSingleton<JobTypes>());
        var isShared = await new SharedTables(database, log).IsSharedAsync(token).ConfigureAwait(false);
        var tenants = new TenantRules(database, isShared, cluster);
        var pageEntriesMax = cluster.Gathers ? entriesAtOnce : Math.Min(entriesAtOnce, OutboxPage.SinglesMax);
        return await new OutboxSender(database, tenants, cluster, time, log)
            .SendReadyAsync(lastId, pageEntriesMax, token).ConfigureAwait(false);
    }

    /// <summary>Returns the time until the next waiting entry is ready; null if no entry waits.</summary>
    internal Task<TimeSpan?> FindNextTryAsync(OutboxDatabase database, CancellationToken token) =>
        database.FindNextTryAsync(time.GetUtcNow().ToUnixTimeMilliseconds(), token);

    private async Task<int> FlushCommittedAsync(CancellationToken cancellationToken)
    {
        using var scope = scopes.CreateScope();
        var services = scope.ServiceProvider;
        if (services.GetService<ApplicationStart>() is { IsInspected: true })
        {
            return 0;
        }

        var databases = FindDatabases();
        var sentCount = databases.HasTenants
            ? await FlushAllAsync(databases, cancellationToken).ConfigureAwait(false)
            : await SendAsync(databases.All[0], OutboxSender.EntriesAtOnce, cancellationToken).ConfigureAwait(false);
        if (services.GetService<OutboxWatch>() is { } watch)
        {
            await watch.ReportUnknownAsync(cancellationToken).ConfigureAwait(false);
        }

        return sentCount;
    }

    private T? FindSingleton<T>()
    {
        using var scope = scopes.CreateScope();
        return scope.ServiceProvider.GetService<T>();
    }

    private async Task<int> FlushAllAsync(OutboxDatabases<TContext> databases, CancellationToken token)
    {
        var failures = new ConcurrentQueue<Exception>();
        var sentCount = 0;
        await TryAsync("The tenants could not be listed.", () => databases.ListAsync(token)).ConfigureAwait(false);
        var options = new ParallelOptions { MaxDegreeOfParallelism = DatabasesAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(
            databases.All,
            options,
            (database, _) => TryAsync(database.FailureText, () => CountAsync(database))).ConfigureAwait(false);
        return failures.IsEmpty ? sentCount : throw new AggregateException(failures);

        async Task CountAsync(OutboxDatabase database) => Interlocked.Add(
            ref sentCount, await SendAsync(database, OutboxSender.EntriesAtOnce, token).ConfigureAwait(false));

        async ValueTask TryAsync(string failureText, Func<Task> step)
        {
            try
            {
                await step().ConfigureAwait(false);
            }
            catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
            {
                failures.Enqueue(new InvalidOperationException(failureText, error));
            }
        }
    }
}
