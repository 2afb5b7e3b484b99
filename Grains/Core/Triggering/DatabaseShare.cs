namespace TimeMachine.Core.Triggering;

/// <summary>One database's share of a node's claims, and its routes that wait for their turn.</summary>
internal sealed class DatabaseShare(string name)
{
    private readonly Queue<(RouteQueue Route, long Turn)> _quick = new();
    private readonly Queue<(RouteQueue Route, long Turn)> _slow = new();
    private long _turns;
    private bool _isSlowFull;
    private bool _isQuickFull;

    public string Name { get; } = name;

    /// <summary>The database's configured limit of claims per node.</summary>
    public int ClaimsMax { get; set; } = int.MaxValue;

    public MonoMs? ReadAt { get; set; }

    /// <summary>The number of the database's claims that hold a slot.</summary>
    public int ClaimCount { get; set; }

    /// <summary>The part of <see cref="ClaimCount"/> that belongs to slow routes.</summary>
    public int SlowCount { get; set; }

    /// <summary>Whether the database is in <see cref="RouteQueues.Turns"/>.</summary>
    public bool IsListed { get; set; }

    public bool HasTurns => _quick.Count > 0 || _slow.Count > 0;

    /// <summary>Whether the slow or the quick routes had no room for a claim at their last turn.</summary>
    public bool IsFull(bool isSlow) => isSlow ? _isSlowFull : _isQuickFull;

    public void SetFull(bool isSlow, bool isFull)
    {
        _isSlowFull = isSlow ? isFull : _isSlowFull;
        _isQuickFull = isSlow ? _isQuickFull : isFull;
    }

    /// <summary>Appends a route to the slow or the quick queue. Its earlier entry becomes stale.</summary>
    public void Add(RouteQueue route)
    {
        route.Turn = ++_turns;
        TurnsOf(route.IsSlow).Enqueue((route, route.Turn));
    }

    public bool TryTake(bool isSlow, out RouteQueue route)
    {
        while (TurnsOf(isSlow).TryDequeue(out var next))
        {
            if (next.Turn == next.Route.Turn)
            {
                route = next.Route;
                return true;
            }
        }

        route = null!;
        return false;
    }

    /// <summary>The length of the slow or the quick queue, including stale entries.</summary>
    public int CountTurns(bool isSlow) => TurnsOf(isSlow).Count;

    private Queue<(RouteQueue Route, long Turn)> TurnsOf(bool isSlow) => isSlow ? _slow : _quick;
}
