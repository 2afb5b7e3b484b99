using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Sends the entries of one database to the cluster.</summary>
/// <remarks>
/// A relay can crash, or pause for any time, after it has read an entry. Another relay then sends that entry and the
/// following ones. Three rules keep the repeated and the late requests harmless:
/// <list type="number">
/// <item>An entry is sent only after all earlier entries of its job are gone, and those before it in its lane: see
/// <see cref="OutboxOrder"/>.</item>
/// <item>A schedule first tries to create the job, which changes nothing if the job exists.</item>
/// <item>A replace or a cancel names the job's version, which was read while the entry still existed. So it cannot
/// affect the job of a later entry.</item>
/// </list>
/// </remarks>
internal sealed class OutboxSender(OutboxDatabase database, TimeMachineClient client, TimeProvider time, ILogger log)
{
    public const int EntriesAtOnce = 16;
    private const string JobExists = "E003";
    private const string RouteNotFound = "E010";
    private const int EntriesPerRead = 256;
    private const long LeaseMs = 60_000;
    private const long BackoffMaxMs = 60_000;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public static IQueryable<OutboxEntry> SelectReady(IQueryable<OutboxEntry> entries, long nowMs) =>
        entries.Where(entry => entry.NextTryAtMs <= nowMs && !entries.Any(earlier =>
            earlier.JobId == entry.JobId && earlier.Collection == entry.Collection && earlier.Id < entry.Id));

    /// <returns>The number of entries that were sent.</returns>
    public async Task<int> SendReadyAsync(int entriesAtOnce, CancellationToken token)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = entriesAtOnce, CancellationToken = token };
        var lastId = await ReadLastIdAsync(token).ConfigureAwait(false);
        if (lastId == 0)
        {
            return 0;
        }

        var totalCount = 0;
        while (true)
        {
            // An entry may wait for a later one of its lane that is due earlier. It is then sent in the next pass.
            var (sentCount, hasSkipped) = await PassAsync(lastId, options).ConfigureAwait(false);
            totalCount += sentCount;
            var hasMore = sentCount > 0 && hasSkipped;
            if (!hasMore && !await TryDropReplacedAsync(lastId, token).ConfigureAwait(false))
            {
                return totalCount;
            }
        }
    }

    /// <summary>Returns the time until the next waiting entry is ready; null if no entry waits.</summary>
    public async Task<TimeSpan?> FindNextTryAsync(CancellationToken token)
    {
        using var table = database.Open();
        var nowMs = NowMs;
        var nextMs = await table.Entries.Where(entry => entry.NextTryAtMs > nowMs)
            .MinAsync(static entry => (long?)entry.NextTryAtMs, token).ConfigureAwait(false);
        return nextMs is { } ms ? TimeSpan.FromMilliseconds(ms - nowMs) : null;
    }

    /// <summary>Reads the table once from its start, and sends the entries that may be sent.</summary>
    private async Task<(int SentCount, bool HasSkipped)> PassAsync(long lastId, ParallelOptions options)
    {
        var token = options.CancellationToken;
        var afterId = 0L;
        var sentCount = 0;
        var hasSkipped = false;
        while (await ReadReadyAsync(afterId, lastId, token).ConfigureAwait(false) is { Count: > 0 } ready)
        {
            var sequences = await PlanAsync(ready, lastId, token).ConfigureAwait(false);
            var sentIds = await SendAsync(sequences, ready, options).ConfigureAwait(false);
            sentCount += sentIds.Count;
            hasSkipped |= ready.Where(OutboxLanes.HasLane).ExceptBy(sentIds, static entry => entry.Id).Any();

            // The next read starts after the first entry that is gone, so that it finds those that it has blocked.
            afterId = sentIds.Append(ready[^1].Id).Min();
        }

        return (sentCount, hasSkipped);
    }

    /// <summary>Returns sequences of ids that are independent of each other.</summary>
    private async Task<List<List<long>>> PlanAsync(List<OutboxEntry> ready, long lastId, CancellationToken token)
    {
        using var table = database.Open();
        var byLane = ready.ToLookup(OutboxLanes.HasLane);
        var fronts = await OutboxOrder.ReadFrontsAsync(table.Entries, byLane[true], token).ConfigureAwait(false);
        return
        [
            .. byLane[false].Select(static entry => new List<long> { entry.Id }),
            .. fronts.Select(ids => ids.TakeWhile(id => id <= lastId).ToList()),
        ];
    }

    /// <summary>Sends each sequence up to its first entry that fails, or that is not ready.</summary>
    private async Task<ConcurrentBag<long>> SendAsync(
        List<List<long>> sequences, List<OutboxEntry> ready, ParallelOptions options)
    {
        var known = ready.ToDictionary(static entry => entry.Id);
        var sentIds = new ConcurrentBag<long>();
        await Parallel.ForEachAsync(sequences, options, async (sequence, token) =>
        {
            foreach (var id in sequence)
            {
                using var table = database.Open();
                var entry = known.GetValueOrDefault(id) ?? await SelectReady(table.Entries, NowMs)
                    .SingleOrDefaultAsync(other => other.Id == id, token).ConfigureAwait(false);
                if (entry is null || !await TrySendAsync(table, entry, token).ConfigureAwait(false))
                {
                    return;
                }

                sentIds.Add(id);
            }
        }).ConfigureAwait(false);
        return sentIds;
    }

    /// <summary>A replaced entry that the passes have left over waits for its lane.</summary>
    private async Task<bool> TryDropReplacedAsync(long lastId, CancellationToken token)
    {
        using var table = database.Open();
        return await OutboxOrder.TryDropReplacedAsync(table.Entries, lastId, token).ConfigureAwait(false);
    }

    /// <summary>A flush ignores newer entries. Otherwise it would never end under load, and failed entries would never
    /// be read again.</summary>
    private async Task<long> ReadLastIdAsync(CancellationToken token)
    {
        using var table = database.Open();
        var lastId = await table.Entries.MaxAsync(static entry => (long?)entry.Id, token).ConfigureAwait(false);

        // An interceptor may choose the database only when the connection is opened.
        database.Address = OutboxAddress.Of(table.Context);
        return lastId ?? 0;
    }

    private async Task<List<OutboxEntry>> ReadReadyAsync(long afterId, long lastId, CancellationToken token)
    {
        using var table = database.Open();
        return await SelectReady(table.Entries, NowMs).Where(entry => entry.Id > afterId && entry.Id <= lastId)
            .OrderBy(static entry => entry.Id).Take(EntriesPerRead).ToListAsync(token).ConfigureAwait(false);
    }

    private async Task<bool> TrySendAsync(OutboxTable table, OutboxEntry entry, CancellationToken token)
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
            await (entry.Meta is null ? CancelAsync(row, entry, token) : ScheduleAsync(table, entry, token))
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

    private async Task ScheduleAsync(OutboxTable table, OutboxEntry entry, CancellationToken token)
    {
        var row = table.Entries.Where(other => other.Id == entry.Id);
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
            var type = table.Types?.Find(entry.Collection, entry.JobId);
            await RepeatedCreate.SendAsync(type, job, form => jobs.CreateAsync(form, options, token))
                .ConfigureAwait(false);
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
        var job = await jobs.GetAsync(entry.JobId, token).ConfigureAwait(false);
        if (!await row.AnyAsync(token).ConfigureAwait(false))
        {
            return;
        }

        var unchanged = new ChangeOptions { IfVersion = job?.Successor?.Version ?? job?.Version };
        var outcome = job is null
            ? CancelOutcome.NotFound
            : await jobs.CancelAsync(entry.JobId, unchanged, token).ConfigureAwait(false);
        if (outcome == CancelOutcome.NotFound)
        {
            OutboxLog.NotFound(log, entry.Collection, entry.JobId);
        }
        else if (outcome is CancelOutcome.Stopped or CancelOutcome.Delivered)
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

    private async Task KeepAsync(
        OutboxTable table, OutboxEntry entry, TimeMachineException failure, CancellationToken token)
    {
        var level = failure.Error.IsTransient || failure.Error.Status is 409 or 412 ? LogLevel.Warning : LogLevel.Error;
        OutboxLog.Kept(log, level, entry.Collection, entry.JobId, failure.Message);
        var nextMs = NowMs + Math.Min(1_000L << Math.Min(entry.TryCount, 10), BackoffMaxMs);
        var error = OutboxColumns.FitError(table.Model, failure.Message);
        await table.Entries.Where(other => other.Id == entry.Id).ExecuteUpdateAsync(
            set => set.SetProperty(static other => other.NextTryAtMs, nextMs)
                .SetProperty(static other => other.LastError, error),
            token).ConfigureAwait(false);

        // This only saves work: during an outage, each flush would read all entries that wait in the lane.
        if (OutboxLanes.HasLane(entry))
        {
            await table.Entries.InLanes(entry.Collection, [JobLane.KeyOf(entry.JobId)!])
                .Where(other => other.TriggerTimeMs >= entry.TriggerTimeMs && other.NextTryAtMs < nextMs)
                .ExecuteUpdateAsync(set => set.SetProperty(static other => other.NextTryAtMs, nextMs), token)
                .ConfigureAwait(false);
        }
    }
}
