using System.Runtime.CompilerServices;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Finds the jobs of entries in the cluster, also in the former collections of their types.</summary>
/// <param name="client">The application's client.</param>
/// <param name="types">Null in a program that only relays.</param>
internal sealed class OutboxJobs(TimeMachineClient client, JobTypes? types)
{
    public bool Gathers => client.Connection.Gatherer is not null;

    /// <summary>The clock for timeouts. A test that advances the application's time must not end requests.</summary>
    public TimeProvider RetryClock => client.Time;

    /// <summary>Starts sending each entry. The initial creates of the entries share requests.</summary>
    public List<T> BeginTogether<T>(List<OutboxEntry> entries, Converter<OutboxEntry, T> begin) =>
        entries.Count > 1 && client.Connection.Gatherer is { } gatherer
            ? gatherer.BeginTogether(() => entries.ConvertAll(begin))
            : entries.ConvertAll(begin);

    public JobsClient Of(string collection) => client.Jobs(collection).ByFullId;

    public JobType? TypeOf(OutboxEntry entry) => types?.Find(entry.Collection, entry.JobId);

    /// <summary>Returns the collection that has a job, or else the entry's. It reads only if there are several.
    /// </summary>
    public async Task<JobsClient> LocateAsync(string collection, string id, CancellationToken token)
    {
        var job = FormerCollectionsOf(collection).Count == 0
            ? null
            : await FindAsync(collection, id, token).ConfigureAwait(false);
        return Of(job?.Collection ?? collection);
    }

    public async Task<Job?> FindAsync(string collection, string id, CancellationToken token)
    {
        foreach (var name in FormerCollectionsOf(collection).Prepend(collection))
        {
            if (await Of(name).GetAsync(id, token).ConfigureAwait(false) is { } job)
            {
                return job with { Collection = name };
            }
        }

        return null;
    }

    /// <summary>Returns the unfinished jobs of a lane, in the order in which they are due.</summary>
    public async IAsyncEnumerable<Job> ReadLaneAsync(
        string collection, string key, [EnumeratorCancellation] CancellationToken token)
    {
        // A search asks all vnodes, and most lanes are empty.
        if (await Of(collection).GetLaneAsync(key, token).ConfigureAwait(false) is { WaitingCount: 0, HolderCount: 0 })
        {
            yield break;
        }

        var filter = new JobSearch
        {
            Collection = collection,
            IdPrefix = $"{{{key}}}",
            States = [JobState.Scheduled, JobState.Running, JobState.Retrying],
        };
        await foreach (var job in client.SearchAsync(filter, null, token).ConfigureAwait(false))
        {
            yield return job;
        }
    }

    public IReadOnlyList<string> FormerCollectionsOf(string collection) =>
        types?.All.FirstOrDefault(type => type.Collection == collection)?.FormerCollections ?? [];
}
