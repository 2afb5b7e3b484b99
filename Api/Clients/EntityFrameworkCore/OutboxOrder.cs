namespace TimeMachine.EntityFrameworkCore;

/// <summary>Decides which entries may be sent now, and which of them must be sent one after the other.</summary>
/// <remarks>A job that is due begins as soon as it arrives. So the entries of a lane are sent in the lane's own order:
/// by trigger time, and then as they were saved. A cancel waits for no lane.</remarks>
internal static class OutboxOrder
{
    /// <summary>Returns sequences that are independent of each other. An entry is left out if it has to wait for
    /// another entry of its lane that is not ready.</summary>
    /// <param name="table">All entries.</param>
    /// <param name="ready">Entries that are the first of their jobs. They must be read before this call, so that it
    /// sees all entries of their transactions.</param>
    /// <param name="token">Cancels the query.</param>
    public static async Task<List<List<OutboxEntry>>> PlanAsync(
        IQueryable<OutboxEntry> table, List<OutboxEntry> ready, CancellationToken token)
    {
        var byLane = ready.ToLookup(OutboxLanes.HasLane);
        List<List<OutboxEntry>> sequences = [.. byLane[false].Select(static entry => new List<OutboxEntry> { entry })];
        var members = byLane[true].ToDictionary(static entry => entry.Id);
        if (members.Count == 0)
        {
            return sequences;
        }

        var places = await table.InLanesOf([.. members.Values]).OrderBy(static entry => entry.Id)
            .Select(static entry => new Place(entry.Id, entry.Collection, entry.JobId, entry.TriggerTimeMs ?? 0))
            .ToListAsync(token).ConfigureAwait(false);
        foreach (var lane in places.GroupBy(static place => (place.Collection, JobLane.KeyOf(place.JobId))))
        {
            sequences.Add([.. Sort(lane).TakeWhile(members.ContainsKey).Select(id => members[id])]);
        }

        return sequences;
    }

    /// <summary>Returns the ids of a lane's entries in the order of sending.</summary>
    /// <param name="lane">The entries, in the order of saving.</param>
    private static IEnumerable<long> Sort(IEnumerable<Place> lane)
    {
        // An entry never goes before an earlier entry of its job. Otherwise the two would wait for each other.
        var latestMs = new Dictionary<string, long>();
        var sorted = new List<(long TimeMs, long Id)>();
        foreach (var place in lane)
        {
            var timeMs = Math.Max(place.TriggerTimeMs, latestMs.GetValueOrDefault(place.JobId));
            latestMs[place.JobId] = timeMs;
            sorted.Add((timeMs, place.Id));
        }

        return sorted.Order().Select(static place => place.Id);
    }

    private sealed record Place(long Id, string Collection, string JobId, long TriggerTimeMs);
}
