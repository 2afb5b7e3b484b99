namespace TimeMachine.EntityFrameworkCore;

/// <summary>Leases the entries of a page, so that other relays skip them for up to a minute.</summary>
/// <remarks>A lease only saves work. The rules of <see cref="OutboxSender"/> hold even if two relays have it.</remarks>
internal sealed class OutboxLease(OutboxTable table, TenantRules tenants, long nowMs)
{
    /// <summary>The requests of a page end after this time, so that its results are stored within the lease.</summary>
    public static readonly TimeSpan SendWithin = TimeSpan.FromSeconds(45);

    /// <summary>The table has no column for an owner. So a relay recognizes its entries by their random lease end time.
    /// </summary>
    private readonly long _endMs = nowMs + Random.Shared.Next(50_000, 60_000);

    /// <summary>Leases each entry that is ready and is the oldest entry of its job.</summary>
    /// <returns>The entries as they were before the lease, but with their new tags.</returns>
    public async Task<List<OutboxEntry>> TakeAsync(List<long> ids, HashSet<long> firstIds, CancellationToken token)
    {
        var entries = await table.Entries.Where(entry => ids.Contains(entry.Id) && entry.NextTryAtMs <= nowMs)
            .OrderBy(static entry => entry.Id).ToListAsync(token).ConfigureAwait(false);
        var order = new OutboxOrder(table, tenants.Ids);
        var unknown = entries.Where(entry => !firstIds.Contains(entry.Id)).Select(order.PlaceOf);
        var firsts = await order.FindFirstAsync(unknown, token).ConfigureAwait(false);
        firstIds.UnionWith(firsts.Select(static place => place.Id));

        var taken = new List<OutboxEntry>();
        foreach (var alike in entries.Where(entry => firstIds.Contains(entry.Id))
            .GroupBy(entry => (entry.TryCount, NewTags: NewTagsOf(entry))))
        {
            var (tryCount, newTags) = alike.Key;
            var takenIds = await TakeAsync([.. alike.Select(static entry => entry.Id)], tryCount, newTags, token)
                .ConfigureAwait(false);
            taken.AddRange(alike.IntersectBy(takenIds, static entry => entry.Id)
                .Select(entry => newTags is null ? entry : entry.WithTags(newTags)));
        }

        return taken;
    }

    /// <returns>Null if the entry keeps its tags.</returns>
    private string? NewTagsOf(OutboxEntry entry) => tenants.TagsOf(entry) is var tags && tags != entry.Tags
        && OutboxColumns.Fits(table.Model, nameof(OutboxEntry.Tags), tags)
            ? tags
            : null;

    private async Task<List<long>> TakeAsync(List<long> ids, int tryCount, string? newTags, CancellationToken token)
    {
        var rows = table.Entries.Where(entry => ids.Contains(entry.Id));
        var takenCount = await rows.Where(entry => entry.TryCount == tryCount).ExecuteUpdateAsync(
            set =>
            {
                set.SetProperty(static entry => entry.TryCount, tryCount + 1)
                    .SetProperty(static entry => entry.NextTryAtMs, _endMs);
                if (newTags is not null)
                {
                    set.SetProperty(static entry => entry.Tags, newTags);
                }
            },
            token).ConfigureAwait(false);
        return takenCount == ids.Count
            ? ids
            : await rows.Where(entry => entry.TryCount == tryCount + 1 && entry.NextTryAtMs == _endMs)
                .Select(static entry => entry.Id).ToListAsync(token).ConfigureAwait(false);
    }
}
