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
internal sealed class OutboxSender(
    OutboxDatabase database, TenantRules tenants, OutboxJobs cluster, TimeProvider time, ILogger log)
{
    public const int EntriesAtOnce = 16;
    private const string RouteNotFound = "E010";
    private const int DropsAtOnce = 256;
    private const long LeaseMs = 60_000;
    private const long BackoffMaxMs = 60_000;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <param name="lastId">Newer entries are ignored. Otherwise a flush would never end under load, and failed entries
    /// would never be read again.</param>
    /// <param name="options">How many entries are sent at once, and the token that ends the flush.</param>
    /// <returns>The number of entries that were sent.</returns>
    public async Task<int> SendReadyAsync(long lastId, ParallelOptions options)
    {
        var totalCount = 0;
        while (true)
        {
            // An entry may wait for a later one of its lane that is due earlier. It is then sent in the next pass.
            var pass = await PassAsync(lastId, options).ConfigureAwait(false);
            totalCount += pass.SentCount;
            var hasMore = pass is { SentCount: > 0, HasSkipped: true };
            if (!hasMore && !await TryDropAsync(pass.ReplacedIds, options.CancellationToken).ConfigureAwait(false))
            {
                return totalCount;
            }
        }
    }

    /// <summary>Reads the table once from its start, and sends the entries that may be sent.</summary>
    private async Task<Pass> PassAsync(long lastId, ParallelOptions options)
    {
        var pass = new Pass();
        var afterId = 0L;
        while (await database.UseAsync(table => PlanAsync(table, afterId, lastId, options.CancellationToken))
            .ConfigureAwait(false) is { } plan)
        {
            var sentIds = await SendAsync(plan, options).ConfigureAwait(false);
            pass.SentCount += sentIds.Count;
            pass.HasSkipped |= plan.Ready.Any(place => place.HasLane && !sentIds.Contains(place.Id));
            pass.ReplacedIds.ExceptWith(sentIds);
            pass.ReplacedIds.UnionWith(plan.ReplacedIds.Except(sentIds).Take(DropsAtOnce - pass.ReplacedIds.Count));

            // The next read starts after the first entry that is gone, so that it finds those that it has blocked.
            afterId = sentIds.Append(plan.EndId).Min();
        }

        return pass;
    }

    /// <returns>Null at the end of the table.</returns>
    private async Task<Plan?> PlanAsync(OutboxTable table, long afterId, long lastId, CancellationToken token)
    {
        var order = new OutboxOrder(table, tenants.Ids);
        var due = await order.ReadDueAsync(afterId, lastId, NowMs, token).ConfigureAwait(false);
        if (due.Count == 0)
        {
            return null;
        }

        var firsts = await order.FindFirstAsync(due, token).ConfigureAwait(false);
        var ready = due.IntersectBy(firsts.Select(static place => place.Id), static place => place.Id).ToList();
        var byLane = ready.ToLookup(static place => place.HasLane);
        var fronts = await order.ReadFrontsAsync(byLane[true], token).ConfigureAwait(false);
        List<List<long>> sequences =
        [
            .. byLane[false].Select(static place => new List<long> { place.Id }),
            .. fronts.Select(ids => ids.TakeWhile(id => id <= lastId).ToList()),
        ];
        var replaced = firsts.UnionBy(due, static place => place.Id).GroupBy(static place => place.Job)
            .SelectMany(static changes => changes.OrderBy(static place => place.Id).SkipLast(1))
            .Where(place => place is { HasLane: true, IsTried: false } && tenants.KnowsTenantOf(place.Job.Id));
        return new Plan(ready, sequences, [.. replaced.Select(static place => place.Id)], EndId: due[^1].Id);
    }

    /// <summary>Sends each sequence up to its first entry that fails, or that is not ready.</summary>
    private async Task<HashSet<long>> SendAsync(Plan plan, ParallelOptions options)
    {
        var firstIds = plan.Ready.Select(static place => place.Id).ToHashSet();
        var sentIds = new ConcurrentBag<long>();
        await Parallel.ForEachAsync(plan.Sequences, options, async (sequence, token) =>
        {
            foreach (var id in sequence)
            {
                if (!await database.UseAsync(table => TrySendAsync(table, id, firstIds.Contains(id), token))
                    .ConfigureAwait(false))
                {
                    return;
                }

                sentIds.Add(id);
            }
        }).ConfigureAwait(false);
        return [.. sentIds];
    }

    /// <summary>Deletes replaced entries that wait for their lane, unless a relay has taken them meanwhile.</summary>
    private async Task<bool> TryDropAsync(HashSet<long> ids, CancellationToken token) =>
        ids.Count > 0 && await database.UseAsync(table => table.Entries
            .Where(entry => entry.TryCount == 0 && ids.Contains(entry.Id))
            .ExecuteDeleteAsync(token)).ConfigureAwait(false) > 0;

    private async Task<bool> TrySendAsync(OutboxTable table, long id, bool isFirstOfJob, CancellationToken token)
    {
        var order = new OutboxOrder(table, tenants.Ids);
        var row = table.Entries.Where(other => other.Id == id);
        var nowMs = NowMs;
        var stored = await row.SingleOrDefaultAsync(other => other.NextTryAtMs <= nowMs, token).ConfigureAwait(false);
        if (stored is null || !(isFirstOfJob || await order.IsFirstAsync(stored, token).ConfigureAwait(false))
            || await TryLeaseAsync(table, stored, token).ConfigureAwait(false) is not { } entry)
        {
            return false;
        }

        if (await TryChangeAsync(entry, row, token).ConfigureAwait(false) is { } failure)
        {
            // A schedule that is refused must not block the cancel or the correction that follows it.
            var place = order.PlaceOf(entry);
            if (!failure.IsRefusal || entry.Meta is null
                || await order.FindReplacedAsync([place], token).ConfigureAwait(false) is [])
            {
                await KeepAsync(table, entry, failure, token).ConfigureAwait(false);
                return false;
            }

            OutboxLog.Dropped(log, entry.Collection, place.Job.Id, failure.Reason);
        }

        await row.ExecuteDeleteAsync(token).ConfigureAwait(false);
        return true;
    }

    /// <summary>The lease only saves work. The rules above hold without it.</summary>
    /// <returns>The entry with the tags that it has from now on; null if another relay has taken it.</returns>
    private async Task<OutboxEntry?> TryLeaseAsync(OutboxTable table, OutboxEntry entry, CancellationToken token)
    {
        var tagged = entry.WithTags(tenants.TagsOf(entry));
        var leased = OutboxColumns.Fits(table.Model, nameof(OutboxEntry.Tags), tagged.Tags) ? tagged : entry;
        var leasedUntilMs = NowMs + LeaseMs;
        var leasedCount = await table.Entries.Where(other => other.Id == entry.Id && other.TryCount == entry.TryCount)
            .ExecuteUpdateAsync(
                set => set.SetProperty(static other => other.TryCount, entry.TryCount + 1)
                    .SetProperty(static other => other.NextTryAtMs, leasedUntilMs)
                    .SetProperty(static other => other.Tags, leased.Tags),
                token).ConfigureAwait(false);
        return leasedCount == 0 ? null : leased;
    }

    private async Task<Failure?> TryChangeAsync(OutboxEntry entry, IQueryable<OutboxEntry> row, CancellationToken token)
    {
        try
        {
            var change = new OutboxChange(entry, row, tenants, cluster, log);
            return await change.TryMakeAsync(token).ConfigureAwait(false) is { } reason
                ? new Failure(reason, LogLevel.Error, IsRefusal: tenants.KnowsTenantOf(entry.JobId))
                : null;
        }
        catch (TimeMachineException failure)
        {
            var error = failure.Error;
            return new Failure(
                failure.Message,
                error.IsTransient || error.Status is 409 or 412 ? LogLevel.Warning : LogLevel.Error,
                error is { MayHaveTakenEffect: false } and ({ Status: 400 or 507 } or { Code: RouteNotFound }));
        }
    }

    private async Task KeepAsync(OutboxTable table, OutboxEntry entry, Failure failure, CancellationToken token)
    {
        var order = new OutboxOrder(table, tenants.Ids);
        var place = order.PlaceOf(entry);
        OutboxLog.Kept(log, failure.Level, entry.Collection, place.Job.Id, failure.Reason);
        var nextMs = NowMs + Math.Min(1_000L << Math.Min(entry.TryCount, 10), BackoffMaxMs);
        var error = OutboxColumns.FitError(table.Model, failure.Reason);
        await table.Entries.Where(other => other.Id == entry.Id).ExecuteUpdateAsync(
            set => set.SetProperty(static other => other.NextTryAtMs, nextMs)
                .SetProperty(static other => other.LastError, error),
            token).ConfigureAwait(false);
        if (place.Lane is not { } lane)
        {
            return;
        }

        // This only saves work: during an outage, each flush would read all entries that wait in the lane.
        var behind = table.Entries.Where(
            other => other.TriggerTimeMs >= entry.TriggerTimeMs && other.NextTryAtMs < nextMs);
        await foreach (var page in order.ReadLanesAsync(behind, [lane], token).ConfigureAwait(false))
        {
            var ids = page.ConvertAll(static other => other.Id);
            await behind.Where(other => ids.Contains(other.Id))
                .ExecuteUpdateAsync(set => set.SetProperty(static other => other.NextTryAtMs, nextMs), token)
                .ConfigureAwait(false);
        }
    }

    /// <summary>What can be done with one read of the table.</summary>
    /// <param name="Ready">The entries that are the first of their jobs.</param>
    /// <param name="Sequences">Lists of ids that are independent of each other.</param>
    /// <param name="ReplacedIds">Entries of lanes that no relay has taken, and that a later change replaces.</param>
    /// <param name="EndId">The last id of the read.</param>
    private sealed record Plan(List<EntryPlace> Ready, List<List<long>> Sequences, List<long> ReplacedIds, long EndId);

    /// <summary>A refusal has had no effect, and another try would be refused too.</summary>
    private sealed record Failure(string Reason, LogLevel Level, bool IsRefusal);

    private sealed class Pass
    {
        public int SentCount { get; set; }

        public bool HasSkipped { get; set; }

        public HashSet<long> ReplacedIds { get; } = [];
    }
}
