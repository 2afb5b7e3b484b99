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
/// affect the job of a later entry. A running job gets its version back when its successor is cancelled, so the request
/// for a successor also has an idempotency key that all relays share.</item>
/// </list>
/// </remarks>
internal sealed class OutboxSender(
    OutboxDatabase database, TenantRules tenants, OutboxJobs cluster, TimeProvider time, ILogger log)
{
    public const int EntriesAtOnce = 256;
    private const int DropsAtOnce = 256;

    /// <summary>Larger jobs may not fit into a gathering, so few of them are sent at once.</summary>
    private const int SmallCharsMax = 4 * 1024;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <param name="lastId">Newer entries are ignored. Otherwise a flush would never end under load, and failed entries
    /// would never be read again.</param>
    /// <param name="pageEntriesMax">How many entries are sent at once.</param>
    /// <param name="token">Ends the flush.</param>
    /// <returns>The number of entries that were sent.</returns>
    public async Task<int> SendReadyAsync(long lastId, int pageEntriesMax, CancellationToken token)
    {
        var totalCount = 0;
        while (true)
        {
            // An entry may wait for a later one of its lane that is due earlier. It is then sent in the next pass.
            var pass = await PassAsync(lastId, pageEntriesMax, token).ConfigureAwait(false);
            totalCount += pass.SentCount;
            var hasMore = pass is { SentCount: > 0, HasSkipped: true };
            if (!hasMore && !await TryDropAsync(pass.ReplacedIds, token).ConfigureAwait(false))
            {
                return totalCount;
            }
        }
    }

    /// <summary>Reads the table once from its start, and sends the entries that may be sent.</summary>
    private async Task<Pass> PassAsync(long lastId, int pageEntriesMax, CancellationToken token)
    {
        var pass = new Pass();
        var afterId = 0L;
        while (await database.UseAsync(table => PlanAsync(table, afterId, lastId, token)).ConfigureAwait(false)
            is { } plan)
        {
            var sentIds = await SendAsync(plan, pageEntriesMax, token).ConfigureAwait(false);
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
    /// <remarks>A round has only one entry of each lane. The cluster accepts or refuses each job of a request by
    /// itself, so a second entry could overtake the first.</remarks>
    private async Task<HashSet<long>> SendAsync(Plan plan, int pageEntriesMax, CancellationToken token)
    {
        var page = new OutboxPage(database, tenants, cluster, time, log);
        var firstIds = plan.Ready.Select(static place => place.Id).ToHashSet();
        var sentIds = new HashSet<long>();
        var open = plan.Sequences.FindAll(static sequence => sequence.Count > 0);
        for (var round = 0; open.Count > 0; round++)
        {
            foreach (var chunk in open.ConvertAll(sequence => sequence[round]).Chunk(pageEntriesMax))
            {
                foreach (var ids in await SplitBySizeAsync([.. chunk], token).ConfigureAwait(false))
                {
                    sentIds.UnionWith(await page.SendAsync(ids, firstIds, token).ConfigureAwait(false));
                }
            }

            open.RemoveAll(sequence => sequence.Count == round + 1 || !sentIds.Contains(sequence[round]));
        }

        return sentIds;
    }

    /// <summary>A page is held in memory, and an entry may have 256 KiB.</summary>
    private async Task<List<List<long>>> SplitBySizeAsync(List<long> ids, CancellationToken token)
    {
        if (ids.Count <= OutboxPage.SinglesMax)
        {
            return [ids];
        }

        var largeIds = await database.UseAsync(table => table.Entries
            .Where(entry => ids.Contains(entry.Id) && entry.Meta!.Length > SmallCharsMax)
            .Select(static entry => entry.Id).ToListAsync(token)).ConfigureAwait(false);
        return [[.. ids.Except(largeIds)], .. largeIds.Chunk(OutboxPage.SinglesMax).Select(Enumerable.ToList)];
    }

    /// <summary>Deletes replaced entries that wait for their lane, unless a relay has taken them meanwhile.</summary>
    private async Task<bool> TryDropAsync(HashSet<long> ids, CancellationToken token) =>
        ids.Count > 0 && await database.UseAsync(table => table.Entries
            .Where(entry => entry.TryCount == 0 && ids.Contains(entry.Id))
            .ExecuteDeleteAsync(token)).ConfigureAwait(false) > 0;

    /// <summary>What can be done with one read of the table.</summary>
    /// <param name="Ready">The entries that are the first of their jobs.</param>
    /// <param name="Sequences">Lists of ids that are independent of each other.</param>
    /// <param name="ReplacedIds">Entries of lanes that no relay has taken, and that a later change replaces.</param>
    /// <param name="EndId">The last id of the read.</param>
    private sealed record Plan(List<EntryPlace> Ready, List<List<long>> Sequences, List<long> ReplacedIds, long EndId);

    private sealed class Pass
    {
        public int SentCount { get; set; }

        public bool HasSkipped { get; set; }

        public HashSet<long> ReplacedIds { get; } = [];
    }
}
