namespace TimeMachine.EntityFrameworkCore;

/// <summary>Decides in which order the entries of lanes are sent.</summary>
/// <remarks>A job that is due begins as soon as it arrives. So the entries of a lane are sent in the lane's own order:
/// by trigger time, and then as they were saved. An entry that a later change of its job has replaced never waits for
/// its lane, because that change would wait with it.</remarks>
internal static class OutboxOrder
{
    private const int EntriesPerRead = 256;

    /// <summary>Deletes some of the replaced entries of lanes that no relay has taken yet.</summary>
    /// <returns>Whether there were any.</returns>
    public static async Task<bool> TryDropReplacedAsync(
        IQueryable<OutboxEntry> table, long lastId, CancellationToken token)
    {
        var untried = table.Where(entry => entry.TryCount == 0 && entry.Id <= lastId);
        var ids = await untried.WithLanes()
            .Where(entry => table.Any(later =>
                later.JobId == entry.JobId && later.Collection == entry.Collection && later.Id > entry.Id))
            .OrderBy(static entry => entry.Id)
            .Select(static entry => entry.Id)
            .Take(EntriesPerRead)
            .ToListAsync(token).ConfigureAwait(false);
        if (ids.Count == 0)
        {
            return false;
        }

        await untried.Where(entry => ids.Contains(entry.Id)).ExecuteDeleteAsync(token).ConfigureAwait(false);
        return true;
    }

    /// <summary>Returns the ids of the first entries of some lanes, in the order of sending.</summary>
    /// <param name="table">All entries.</param>
    /// <param name="members">At least one entry of each lane.</param>
    /// <param name="token">Cancels the queries.</param>
    public static async Task<List<List<long>>> ReadFrontsAsync(
        IQueryable<OutboxEntry> table, IEnumerable<OutboxEntry> members, CancellationToken token)
    {
        List<List<long>> fronts = [];
        foreach (var collection in members.GroupBy(static entry => entry.Collection))
        {
            var keys = collection.Select(static entry => JobLane.KeyOf(entry.JobId)!).ToHashSet();
            var hasMore = true;
            while (hasMore && keys.Count > 0)
            {
                // One lane can fill a read. The next read leaves it out.
                var places = await ReadPlacesAsync(table, collection.Key, keys, token).ConfigureAwait(false);
                var lanes = places.Where(place => place.Collection == collection.Key)
                    .ToLookup(static place => JobLane.KeyOf(place.JobId)!, static place => place.Id);
                fronts.AddRange(lanes.Select(static ids => ids.ToList()));
                var foundCount = keys.RemoveWhere(lanes.Contains);
                hasMore = places.Count == EntriesPerRead && foundCount > 0;
            }
        }

        return fronts;
    }

    /// <summary>A replaced entry that a relay has taken may still arrive. It goes first, as it did then.</summary>
    private static Task<List<Place>> ReadPlacesAsync(
        IQueryable<OutboxEntry> table, string collection, IEnumerable<string> keys, CancellationToken token) =>
        table.InLanes(collection, keys)
            .OrderByDescending(entry => entry.TryCount > 0 && table.Any(later =>
                later.JobId == entry.JobId && later.Collection == entry.Collection && later.Id > entry.Id))
            .ThenBy(static entry => entry.TriggerTimeMs)
            .ThenBy(static entry => entry.Id)
            .Select(static entry => new Place(entry.Id, entry.Collection, entry.JobId))
            .Take(EntriesPerRead)
            .ToListAsync(token);

    private sealed record Place(long Id, string Collection, string JobId);
}
