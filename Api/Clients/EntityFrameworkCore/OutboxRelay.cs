using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Sends the entries of the outbox to the cluster. It is a singleton service.</summary>
/// <remarks>
/// A relay can crash, or pause for any time, after it has read an entry. Another relay then sends that entry and the
/// following ones. Three rules keep the repeated and the late requests harmless:
/// <list type="number">
/// <item>An entry is sent only after all earlier entries of its job are gone.</item>
/// <item>A schedule first tries to create the job, which changes nothing if the job exists.</item>
/// <item>A replace or a cancel names the job's version, which was read while the entry still existed. So it cannot
/// affect the job of a later entry.</item>
/// </list>
/// </remarks>
public sealed class OutboxRelay<TContext>(
    IServiceScopeFactory scopes, TimeMachineClient client, TimeProvider time, ILogger<OutboxRelay<TContext>> log)
    where TContext : DbContext
{
    private const string JobExists = "E003";
    private const string RouteNotFound = "E010";
    private const int EntriesAtOnce = 16;
    private const int EntriesPerRead = 256;
    private const long LeaseMs = 60_000;
    private const long BackoffMaxMs = 60_000;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Sends the entries that are ready now. An entry that fails stays in the outbox with its error. It is
    /// ready again after a pause of one second to one minute.</summary>
    /// <returns>The number of entries that were sent.</returns>
    public async Task<int> FlushAsync(CancellationToken cancellationToken = default)
    {
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = EntriesAtOnce,
            CancellationToken = cancellationToken,
        };
        var (afterId, sentCount) = (0L, 0);
        var lastId = await ReadLastIdAsync(cancellationToken).ConfigureAwait(false);
        while (await ReadReadyAsync(afterId, lastId, cancellationToken).ConfigureAwait(false) is { Count: > 0 } ready)
        {
            // The next read starts after the first of these entries, so that it finds those that they have blocked.
            afterId = ready[0].Id;
            await Parallel.ForEachAsync(ready, options, async (entry, token) =>
            {
                using var table = new OutboxTable<TContext>(scopes);
                var isSent = await TrySendAsync(table, entry, token).ConfigureAwait(false);
                Interlocked.Add(ref sentCount, isSent ? 1 : 0);
            }).ConfigureAwait(false);
        }

        return sentCount;
    }

    /// <summary>A flush ignores newer entries. Otherwise it would never end under load, and failed entries would never
    /// be read again.</summary>
    private async Task<long> ReadLastIdAsync(CancellationToken token)
    {
        using var table = new OutboxTable<TContext>(scopes);
        return await table.Entries.MaxAsync(static entry => (long?)entry.Id, token).ConfigureAwait(false) ?? 0;
    }

    private async Task<List<OutboxEntry>> ReadReadyAsync(long afterId, long lastId, CancellationToken token)
    {
        using var table = new OutboxTable<TContext>(scopes);
        var (entries, nowMs) = (table.Entries, NowMs);
        return await entries.Where(entry => entry.Id > afterId && entry.Id <= lastId)
            .Where(entry => entry.NextTryAtMs <= nowMs && !entries.Any(earlier =>
                earlier.JobId == entry.JobId && earlier.Collection == entry.Collection && earlier.Id < entry.Id))
            .OrderBy(static entry => entry.Id).Take(EntriesPerRead).ToListAsync(token).ConfigureAwait(false);
    }

    private async Task<bool> TrySendAsync(OutboxTable<TContext> table, OutboxEntry entry, CancellationToken token)
    {
        // The lease only saves work. The rules above hold without it.
        var row = table.Entries.Where(other => other.Id == entry.Id);
        var leasedUntilMs = NowMs + LeaseMs;
        var leasedCount = await row.Where(other => other.TryCount == entry.TryCount).ExecuteUpdateAsync(
            set => set.SetProperty(static other => other.TryCount, entry.TryCount + 1)
                .SetProperty(static other => other.NextTryAtMs, leasedUntilMs),
            token).ConfigureAwait(false);
        if (leasedCount == 0)
        {
            return false;
        }

        try
        {
            await (entry.Meta is null ? CancelAsync(row, entry, token) : ScheduleAsync(row, entry, token))
                .ConfigureAwait(false);
        }
        catch (TimeMachineException failure)
        {
            if (!await IsObsoleteAsync(table.Entries, entry, failure, token).ConfigureAwait(false))
            {
                await KeepAsync(table, entry, failure, token).ConfigureAwait(false);
                return false;
            }

            OutboxLog.Dropped(log, entry.Collection, entry.JobId, failure.Message);
        }

        await row.ExecuteDeleteAsync(token).ConfigureAwait(false);
        return true;
    }

    private async Task ScheduleAsync(IQueryable<OutboxEntry> row, OutboxEntry entry, CancellationToken token)
    {
        var jobs = client.Jobs(entry.Collection);
        var options = new ChangeOptions { TraceParent = entry.TraceParent };
        var (tags, lane) = OutboxLanes.Split(entry);
        var job = new JobSpec
        {
            Id = entry.JobId,
            Route = entry.Route!,
            Meta = entry.Meta!,
            Tags = OutboxTags.Parse(tags),
            Lane = lane,
            TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(entry.TriggerTimeMs!.Value),
        };
        try
        {
            await jobs.CreateAsync(job, options, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal)
            when (refusal is { Code: JobExists, Error.Details: { State: not JobState.Claimed } existing })
        {
            // An entry whose job is claimed fails and is tried again: the job may still end as cancelled.
            var isThisJob = existing is { SameContent: true, State: not JobState.Cancelled };
            if (!isThisJob && await row.AnyAsync(token).ConfigureAwait(false))
            {
                await jobs.PutAsync(job, options with { IfVersion = existing.Version!.Value }, token)
                    .ConfigureAwait(false);
            }
        }
    }

    private async Task CancelAsync(IQueryable<OutboxEntry> row, OutboxEntry entry, CancellationToken token)
    {
        var jobs = client.Jobs(entry.Collection);
        if (await jobs.GetAsync(entry.JobId, token).ConfigureAwait(false) is not { } job
            || !await row.AnyAsync(token).ConfigureAwait(false))
        {
            return;
        }

        var outcome = await jobs.CancelAsync(entry.JobId, new ChangeOptions { IfVersion = job.Version }, token)
            .ConfigureAwait(false);
        if (outcome is CancelOutcome.Stopped or CancelOutcome.Delivered)
        {
            OutboxLog.TooLate(log, entry.Collection, entry.JobId, outcome);
        }
    }

    /// <summary>A schedule that the cluster refuses must not block the cancel or the correction that follows it.
    /// </summary>
    private static async Task<bool> IsObsoleteAsync(
        IQueryable<OutboxEntry> entries, OutboxEntry entry, TimeMachineException failure, CancellationToken token) =>
        failure.Error is { MayHaveTakenEffect: false } and ({ Status: 400 or 507 } or { Code: RouteNotFound })
        && entry.Meta is not null
        && await entries.AnyAsync(
            later => later.JobId == entry.JobId && later.Collection == entry.Collection && later.Id > entry.Id,
            token).ConfigureAwait(false);

    private Task<int> KeepAsync(
        OutboxTable<TContext> table, OutboxEntry entry, TimeMachineException failure, CancellationToken token)
    {
        var level = failure.Error.IsTransient || failure.Error.Status is 409 or 412 ? LogLevel.Warning : LogLevel.Error;
        OutboxLog.Kept(log, level, entry.Collection, entry.JobId, failure.Message);
        var nextMs = NowMs + Math.Min(1_000L << Math.Min(entry.TryCount, 10), BackoffMaxMs);
        var error = OutboxColumns.FitError(table.Model, failure.Message);
        return table.Entries.Where(other => other.Id == entry.Id).ExecuteUpdateAsync(
            set => set.SetProperty(static other => other.NextTryAtMs, nextMs)
                .SetProperty(static other => other.LastError, error),
            token);
    }
}
