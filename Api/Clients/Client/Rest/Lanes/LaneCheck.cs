namespace TimeMachine.Client;

/// <summary>Keeps a call from missing a job because the key of its lane was left out. Thread-safe.</summary>
/// <remarks>The call does not go on to the job that the search finds, because the caller may mean a job of another lane
/// that no longer exists. The search asks all vnodes, so it runs only after a miss. Where no lanes are known,
/// it runs at most once a minute for each collection.</remarks>
internal sealed class LaneCheck(TimeMachineClient client)
{
    /// <summary>Beyond this number of collections with lanes, every collection is assumed to have some.</summary>
    private const int CollectionsMax = 10_000;

    private static readonly TimeSpan LookEvery = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly HashSet<string> _paths = [];

    /// <summary>The collections without known lanes that have been searched since <see cref="_periodBegin"/>.</summary>
    private readonly HashSet<string> _searched = [];

    private long _periodBegin = client.Time.GetTimestamp();

    /// <summary>Notes that a collection has lanes.</summary>
    public void Add(JobTarget collection)
    {
        lock (_gate)
        {
            if (_paths.Count < CollectionsMax)
            {
                _paths.Add(collection.CollectionPath);
            }
        }
    }

    /// <summary>Throws if a lane has a job with this id after its key.</summary>
    /// <param name="collection">The collection in which a call has missed.</param>
    /// <param name="id">The id of that call.</param>
    /// <param name="isMissing">True if the call has found no job: an inconclusive search then throws too.
    /// False if the call has found a finished job.</param>
    /// <param name="token">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The call needs the key of a lane.</exception>
    public async Task RequireNoneAsync(JobTarget collection, string id, bool isMissing, CancellationToken token)
    {
        var hasLanes = HasLanes(collection);
        if (JobLane.KeyOf(id) is not null || !(hasLanes || (isMissing && TakeTurn(collection))))
        {
            return;
        }

        var isInLane = await IsInLaneAsync(collection, id, token).ConfigureAwait(false);
        if (isInLane ?? (isMissing && hasLanes))
        {
            Add(collection);
            throw new ArgumentException(
                $"A job with the id '{id}' {(isInLane is null ? "may be" : "is")} in a lane of "
                + $"'{collection.Collection}'. Pass the lane's key before the id, or the job's full id. "
                + "For a job without a lane, call client.Jobs(collection).ByFullId.",
                nameof(id));
        }
    }

    private bool HasLanes(JobTarget collection)
    {
        lock (_gate)
        {
            return _paths.Count == CollectionsMax || _paths.Contains(collection.CollectionPath);
        }
    }

    private bool TakeTurn(JobTarget collection)
    {
        lock (_gate)
        {
            if (client.Time.GetElapsedTime(_periodBegin) >= LookEvery)
            {
                _searched.Clear();
                _periodBegin = client.Time.GetTimestamp();
            }

            return _searched.Count < CollectionsMax && _searched.Add(collection.CollectionPath);
        }
    }

    /// <returns>Null if the search runs out of time, or the API key may not read.</returns>
    private async Task<bool?> IsInLaneAsync(JobTarget collection, string id, CancellationToken token)
    {
        // With the prefix, a vnode that has few jobs in lanes reads only those.
        var filter = new JobSearch { Collection = collection.Collection, IdPrefix = "{", LaneId = id };
        var count = await RestReads.IfAllowedAsync(() => client.CountAsync(filter, collection.Database, token))
            .ConfigureAwait(false);
        return count is null or { Total: 0, IsExact: false } ? null : count.Total > 0;
    }
}
