namespace TimeMachine.Core.Triggering;

/// <summary>One database's share of a node's claims, and its routes that wait for their turn.</summary>
internal sealed class DatabaseShare(string name)
{
    /// <summary>A list is null until a route waits for its pool, because most databases use only a few.</summary>
    private readonly LinkedList<RouteQueue>?[] _turns = new LinkedList<RouteQueue>?[ClaimCounts.PoolCount];

    private readonly bool[] _isFull = new bool[ClaimCounts.PoolCount];

    public string Name { get; } = name;

    /// <summary>The database's configured limit of claims per node.</summary>
    public int ClaimsMax { get; set; } = int.MaxValue;

    /// <summary>The number of its routes that have a queue. The share is dropped with the last one.</summary>
    public int QueueCount { get; set; }

    public MonoMs? ReadAt { get; set; }

    public ClaimCounts Claims { get; } = new();

    /// <summary>Since when the trial pool has had no room but its reserve; null if it has room.</summary>
    public MonoMs? TrialsFullSince { get; set; }

    /// <summary>Whether the database is in <see cref="RouteQueues.Turns"/>.</summary>
    public bool IsListed { get; set; }

    public bool HasTurns => Array.Exists(_turns, static turns => turns?.Count > 0);

    /// <summary>Whether a pool had no room for a claim at its last turn.</summary>
    public bool IsFull(ClaimPool pool) => _isFull[(int)pool];

    public void SetFull(ClaimPool pool, bool isFull) => _isFull[(int)pool] = isFull;

    /// <summary>The route that has waited longest for a pool; null if none waits.</summary>
    public RouteQueue? Oldest(ClaimPool pool) => _turns[(int)pool]?.First?.Value;

    public RouteQueue? Newest(ClaimPool pool) => _turns[(int)pool]?.Last?.Value;

    /// <summary>Appends a route to those that wait for a pool. It leaves its earlier place.</summary>
    public void Add(RouteQueue route, ClaimPool pool, MonoMs now)
    {
        route.LeaveTurns();
        route.Pool = pool;
        route.WaitsSince = now;
        var turns = _turns[(int)pool] ??= [];
        turns.AddLast(route.Turn);
    }
}
