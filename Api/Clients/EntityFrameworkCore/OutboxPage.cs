using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Sends entries that are independent of each other, with one lease, one gathering and one delete.</summary>
internal sealed class OutboxPage(
    OutboxDatabase database, TenantRules tenants, OutboxJobs cluster, TimeProvider time, ILogger log)
{
    /// <summary>The maximum number of entries that send separate requests concurrently.</summary>
    public const int SinglesMax = 16;

    private const long BackoffMaxMs = 60_000;

    /// <summary>The longest time that a sent entry waits for the rest of its page before it is deleted. Until then, a
    /// restart would send it again.</summary>
    private static readonly TimeSpan SettleEvery = TimeSpan.FromSeconds(1);

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <param name="ids">The entries. No two have the same job or lane.</param>
    /// <param name="firstIds">The entries that are known to be the oldest entry of their job.</param>
    /// <param name="token">Ends the flush.</param>
    /// <returns>The ids of the entries that were sent or dropped.</returns>
    public async Task<List<long>> SendAsync(List<long> ids, HashSet<long> firstIds, CancellationToken token)
    {
        using var overdue = new CancellationTokenSource(OutboxLease.SendWithin, cluster.RetryClock);
        using var sending = CancellationTokenSource.CreateLinkedTokenSource(token, overdue.Token);
        var taken = await database
            .UseAsync(table => new OutboxLease(table, tenants, NowMs).TakeAsync(ids, firstIds, token))
            .ConfigureAwait(false);

        // In a fixed order, the same slow entries would use up the time of each lease.
        List<OutboxEntry> entries = [.. taken.OrderBy(static entry => entry.TryCount == 0 ? 0 : Random.Shared.Next())];
        using var turns = new SemaphoreSlim(SinglesMax);
        var tries = cluster.BeginTogether(entries, entry => TryChangeAsync(entry, turns, sending.Token, token));
        Task all = Task.WhenAll(tries);
        try
        {
            // An entry that throws, or the application's stop, must not leave the others leased.
            var goneIds = await SettleAllAsync([.. entries.Zip(tries)], all).ConfigureAwait(false);
            await all.ConfigureAwait(false);
            return goneIds;
        }
        finally
        {
            // If the database has failed, no further result can be stored.
            await sending.CancelAsync().ConfigureAwait(false);
            await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<List<long>> SettleAllAsync(List<(OutboxEntry Entry, Task<Failure?> Try)> open, Task all)
    {
        var goneIds = new List<long>();
        while (open.Count > 0)
        {
            await all.WaitAsync(SettleEvery, cluster.RetryClock, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var ended = open.FindAll(static one => one.Try.IsCompleted);
            if (ended.Count > 0)
            {
                open = [.. open.Except(ended)];
                goneIds.AddRange(await database.UseAsync(table => SettleAsync(table, ended)).ConfigureAwait(false));
            }
        }

        return goneIds;
    }

    private async Task<Failure?> TryChangeAsync(
        OutboxEntry entry, SemaphoreSlim turns, CancellationToken sending, CancellationToken flush)
    {
        try
        {
            sending.ThrowIfCancellationRequested();
            var change = new OutboxChange(entry, database, tenants, cluster, log);
            return await change.TryMakeAsync(turns, sending).ConfigureAwait(false) is { } reason
                ? new Failure(reason, LogLevel.Error, IsRefusal: tenants.KnowsTenantOf(entry.JobId))
                : null;
        }
        catch (OperationCanceledException) when (sending.IsCancellationRequested && !flush.IsCancellationRequested)
        {
            var reason = $"The cluster has not confirmed the change within {OutboxLease.SendWithin.TotalSeconds} s.";
            return new Failure(reason, LogLevel.Warning, IsRefusal: false);
        }
        catch (TimeMachineException failure)
        {
            var error = failure.Error;
            return new Failure(
                failure.Message,
                error.IsTransient || error.Status is 409 or 412 ? LogLevel.Warning : LogLevel.Error,
                error is { MayHaveTakenEffect: false }
                    and ({ Status: 400 or 507 } or { Code: RequestError.RouteNotFound }));
        }
    }

    /// <summary>Stores the result of each try. An entry that has thrown keeps its lease.</summary>
    private async Task<List<long>> SettleAsync(OutboxTable table, List<(OutboxEntry Entry, Task<Failure?> Try)> tries)
    {
        var goneIds = new List<long>();
        var stoppedIds = new List<long>();
        foreach (var (entry, ended) in tries.Where(static one => !one.Try.IsFaulted))
        {
            if (ended.IsCanceled)
            {
                stoppedIds.Add(entry.Id);
            }
            else if (await ended.ConfigureAwait(false) is not { } failure
                || !await TryKeepAsync(table, entry, failure).ConfigureAwait(false))
            {
                goneIds.Add(entry.Id);
            }
        }

        if (goneIds.Count > 0)
        {
            await table.Entries.Where(entry => goneIds.Contains(entry.Id)).ExecuteDeleteAsync().ConfigureAwait(false);
        }

        if (stoppedIds.Count > 0)
        {
            await PostponeAsync(table.Entries.Where(entry => stoppedIds.Contains(entry.Id)), NowMs)
                .ConfigureAwait(false);
        }

        return goneIds;
    }

    /// <returns>False if the entry is dropped instead.</returns>
    private async Task<bool> TryKeepAsync(OutboxTable table, OutboxEntry entry, Failure failure)
    {
        var order = new OutboxOrder(table, tenants.Ids);
        var place = order.PlaceOf(entry);

        // A schedule that is refused must not block the cancel or the correction that follows it.
        if (failure.IsRefusal && entry.Meta is not null
            && await order.FindReplacedAsync([place], CancellationToken.None).ConfigureAwait(false) is not [])
        {
            OutboxLog.Dropped(log, entry.Collection, place.Job.Id, failure.Reason);
            return false;
        }

        OutboxLog.Kept(log, failure.Level, entry.Collection, place.Job.Id, failure.Reason);
        var nextMs = NowMs + Math.Min(1_000L << Math.Min(entry.TryCount, 10), BackoffMaxMs);
        var error = OutboxColumns.FitError(table.Model, failure.Reason);
        await table.Entries.Where(other => other.Id == entry.Id).ExecuteUpdateAsync(
            set => set.SetProperty(static other => other.NextTryAtMs, nextMs)
                .SetProperty(static other => other.LastError, error)).ConfigureAwait(false);
        if (place.Lane is not { } lane)
        {
            return true;
        }

        // This only saves work: during an outage, each flush would read all entries that wait in the lane.
        var behind = table.Entries.Where(
            other => other.TriggerTimeMs >= entry.TriggerTimeMs && other.NextTryAtMs < nextMs);
        await foreach (var page in order.ReadLanesAsync(behind, [lane], CancellationToken.None).ConfigureAwait(false))
        {
            var ids = page.ConvertAll(static other => other.Id);
            await PostponeAsync(behind.Where(other => ids.Contains(other.Id)), nextMs).ConfigureAwait(false);
        }

        return true;
    }

    private static Task<int> PostponeAsync(IQueryable<OutboxEntry> entries, long untilMs) =>
        entries.ExecuteUpdateAsync(set => set.SetProperty(static entry => entry.NextTryAtMs, untilMs));

    /// <summary>A refusal has had no effect, and another try would be refused too.</summary>
    private sealed record Failure(string Reason, LogLevel Level, bool IsRefusal);
}
