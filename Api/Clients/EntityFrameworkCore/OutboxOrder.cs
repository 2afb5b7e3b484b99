using System.Runtime.CompilerServices;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Decides in which order entries are sent.</summary>
/// <remarks>
/// A job that is due begins as soon as it arrives. So the entries of a lane are sent in the lane's own order: by
/// trigger time, and then as they were saved. An entry that a later change of its job has replaced never waits for its
/// lane, because that change would wait with it.
/// <para>A database may ignore case, accents or trailing spaces, and the cluster does not. So a query only narrows the
/// rows, and each id and key is compared again in memory.</para>
/// </remarks>
internal sealed class OutboxOrder(OutboxTable table, TenantIds ids)
{
    private const int EntriesPerRead = 256;

    /// <summary>Reads the next entries whose pause has ended.</summary>
    public Task<List<EntryPlace>> ReadDueAsync(long afterId, long lastId, long nowMs, CancellationToken token) =>
        ReadAsync(
            table.Entries.Where(entry => entry.NextTryAtMs <= nowMs && entry.Id > afterId && entry.Id <= lastId)
                .OrderBy(static entry => entry.Id),
            token);

    public EntryPlace PlaceOf(OutboxEntry entry) => new(
        entry.Id,
        new JobName(entry.Collection, ids.FullIdOf(entry.JobId)),
        OutboxLanes.HasLane(entry),
        entry.TriggerTimeMs,
        IsTried: entry.TryCount > 0);

    /// <summary>Returns the first entry of each job of some entries.</summary>
    public Task<List<EntryPlace>> FindFirstAsync(IEnumerable<EntryPlace> places, CancellationToken token) =>
        FindEndsAsync(places, fromLast: false, token);

    /// <summary>Returns those of some entries that a later change of their job follows.</summary>
    public async Task<List<EntryPlace>> FindReplacedAsync(List<EntryPlace> places, CancellationToken token)
    {
        var lastIds = (await FindEndsAsync(places, fromLast: true, token).ConfigureAwait(false))
            .ToDictionary(static place => place.Job, static place => place.Id);
        return places.FindAll(place => lastIds.GetValueOrDefault(place.Job) > place.Id);
    }

    /// <summary>Returns the ids of the first entries of some lanes, in the order of sending.</summary>
    /// <param name="members">At least one entry of each lane.</param>
    /// <param name="token">Cancels the queries.</param>
    public async Task<List<List<long>>> ReadFrontsAsync(IEnumerable<EntryPlace> members, CancellationToken token)
    {
        var lanes = members.Select(static place => place.Lane!).ToHashSet();

        // A replaced entry that a relay has taken may still arrive. It goes first, as it did then.
        var tried = await ReadLanesAsync(table.Entries.Where(static entry => entry.TryCount > 0), [.. lanes], token)
            .SelectMany(static page => page).ToListAsync(token).ConfigureAwait(false);
        var places = await FindReplacedAsync(tried, token).ConfigureAwait(false);
        await foreach (var page in ReadLanesAsync(table.Entries, lanes, token).ConfigureAwait(false))
        {
            // One lane can fill a read. The next read leaves it out.
            places.AddRange(page);
            lanes.ExceptWith(page.Select(static place => place.Lane!));
        }

        return [.. places.DistinctBy(static place => place.Id)
            .GroupBy(static place => place.Lane, static place => place.Id).Select(static front => front.ToList())];
    }

    /// <summary>Reads the entries of lanes in pages, in the order of the lanes.</summary>
    /// <param name="entries">The entries that are of interest.</param>
    /// <param name="lanes">The caller may remove lanes after each page.</param>
    /// <param name="token">Cancels the queries.</param>
    public async IAsyncEnumerable<List<EntryPlace>> ReadLanesAsync(
        IQueryable<OutboxEntry> entries, HashSet<LaneName> lanes, [EnumeratorCancellation] CancellationToken token)
    {
        var (afterMs, afterId) = (long.MinValue, long.MinValue);
        while (lanes.Count > 0)
        {
            var keys = lanes.SelectMany(lane => ids.SpellingsOf($"{{{lane.Key}}}")).Distinct();
            var rest = entries.InLanes(keys, table.Context)
                .Where(entry => entry.TriggerTimeMs > afterMs || (entry.TriggerTimeMs == afterMs && entry.Id > afterId))
                .OrderBy(static entry => entry.TriggerTimeMs).ThenBy(static entry => entry.Id);
            var page = await ReadAsync(rest, token).ConfigureAwait(false);
            yield return page.FindAll(place => place.Lane is { } lane && lanes.Contains(lane));
            if (page.Count < EntriesPerRead)
            {
                yield break;
            }

            (afterMs, afterId) = (page[^1].TriggerTimeMs!.Value, page[^1].Id);
        }
    }

    private async Task<List<EntryPlace>> FindEndsAsync(
        IEnumerable<EntryPlace> places, bool fromLast, CancellationToken token)
    {
        var jobs = places.Select(static place => place.Job).ToHashSet();
        var ends = new List<EntryPlace>();
        var fromId = fromLast ? long.MaxValue : long.MinValue;
        while (jobs.Count > 0)
        {
            var spellings = jobs.SelectMany(job => ids.SpellingsOf(job.Id)).Distinct().ToList();
            var similar = table.Entries.Where(entry => spellings.Contains(entry.JobId));
            var rest = fromLast
                ? similar.Where(entry => entry.Id < fromId).OrderByDescending(static entry => entry.Id)
                : similar.Where(entry => entry.Id > fromId).OrderBy(static entry => entry.Id);
            var page = await ReadAsync(rest, token).ConfigureAwait(false);
            ends.AddRange(page.Where(place => jobs.Remove(place.Job)));
            if (page.Count < EntriesPerRead)
            {
                break;
            }

            fromId = page[^1].Id;
        }

        return ends;
    }

    /// <summary>It leaves out the data, which may have 256 KiB for each entry.</summary>
    private async Task<List<EntryPlace>> ReadAsync(IQueryable<OutboxEntry> entries, CancellationToken token)
    {
        var heads = entries.Take(EntriesPerRead).Select(static entry => new OutboxEntry
        {
            Id = entry.Id,
            Collection = entry.Collection,
            JobId = entry.JobId,
            Tags = entry.Tags,
            TriggerTimeMs = entry.TriggerTimeMs,
            TryCount = entry.TryCount,
        });
        return (await heads.ToListAsync(token).ConfigureAwait(false)).ConvertAll(PlaceOf);
    }
}

/// <summary>The parts of an entry that decide when it is sent.</summary>
internal sealed record EntryPlace(long Id, JobName Job, bool HasLane, long? TriggerTimeMs, bool IsTried)
{
    public LaneName? Lane => HasLane ? new(Job.Collection, JobLane.KeyOf(Job.Id)!) : null;
}

/// <summary>A job by its full id.</summary>
internal sealed record JobName(string Collection, string Id);

/// <summary>A lane by its full key.</summary>
internal sealed record LaneName(string Collection, string Key);
