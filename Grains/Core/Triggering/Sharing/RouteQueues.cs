using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The queue of due jobs of each route. An active queue waits for its turn in admission. A blocked one waits
/// for a timer, or for a claim to end.</summary>
internal sealed class RouteQueues(TriggerContext context)
{
    private const int QueuesToCheck = 4;
    private readonly Dictionary<RouteKey, RouteQueue> _queues = [];
    private readonly List<RouteQueue> _queueList = [];
    private readonly Dictionary<string, DatabaseShare> _databases = [];
    private readonly PriorityQueue<RouteQueue, (long At, long Order)> _blocked = new();
    private int _nextToCheck;

    public ClaimShares Shares { get; } = new(context);

    public ClaimMemory Memory { get; } = new(context.Options.ClaimBytesMax);

    public VNodeLeases VNodeLeases => field ??= new(Options.LeasesPerVNodeMax, OnSupplied);

    public HerdPace Pace { get; } = new(context);

    /// <summary>The databases with active routes, in the order of their turns.</summary>
    public Queue<DatabaseShare> Turns { get; } = new();

    /// <summary>The pull routes that may have more due jobs than their workers know.</summary>
    public HashSet<RouteKey> Supplied { get; } = [];

    public IReadOnlyList<RouteQueue> All => _queueList;

    public MonoMs NextDeadline => _blocked.TryPeek(out _, out var due) ? new MonoMs(due.At) : MonoMs.Never;

    private TriggerOptions Options => context.Options;

    public RouteQueue? Find(RouteKey route) => _queues.GetValueOrDefault(route);

    /// <summary>Returns a route's queue, and creates it if necessary.</summary>
    public RouteQueue Of(RouteKey route)
    {
        if (_queues.TryGetValue(route, out var queue))
        {
            return queue;
        }

        var name = route.Database;
        if (!_databases.TryGetValue(name, out var database))
        {
            database = new DatabaseShare(name);
            _databases.Add(name, database);
        }

        database.QueueCount++;
        queue = new RouteQueue(route, database, Options);
        ReadSettings(queue);
        _queues.Add(route, queue);
        _queueList.Add(queue);
        return queue;
    }

    /// <summary>Notes that a route has another due job. A blocked route stays blocked, unless a job may overtake.
    /// </summary>
    public void OnSupplied(RouteQueue queue)
    {
        if (queue.IsPull)
        {
            Supplied.Add(queue.Key);
        }

        if (queue.RetryAt is null || queue.Choice.MayOvertake)
        {
            Activate(queue);
        }
    }

    public void Activate(RouteQueue queue)
    {
        if (queue.RetryAt is not null && queue.BlockedSince is not null)
        {
            queue.UnblockedAt = context.Now;
        }

        queue.RetryAt = null;
        if (queue.IsActive)
        {
            return;
        }

        if (queue.ClaimCount == 0)
        {
            queue.Standing.OnWakeUp(context.Now);
        }

        queue.IsActive = true;
        Append(queue);
        if (!queue.Database.IsListed)
        {
            queue.Database.IsListed = true;
            Turns.Enqueue(queue.Database);
        }
    }

    /// <summary>Puts an active route last among those that wait for the pool of its next claim.</summary>
    public void Append(RouteQueue queue) => queue.Database.Add(queue, Shares.PoolOf(queue), context.Now);

    public void Block(RouteQueue queue, long retryMs)
    {
        queue.IsActive = false;
        queue.RetryAt = context.Now + retryMs;
        _blocked.Enqueue(queue, (queue.RetryAt.Value.Value, context.NextId()));
    }

    /// <summary>Activates a blocked route, or moves an active one whose next claim now belongs to another pool.
    /// </summary>
    public void Unblock(RouteQueue queue)
    {
        if (queue.RetryAt is not null)
        {
            Activate(queue);
        }
        else if (queue.Turn.List is not null && queue.Pool != Shares.PoolOf(queue))
        {
            Append(queue);
        }
    }

    public void UnblockDue()
    {
        while (_blocked.TryPeek(out var queue, out var due) && due.At <= context.Now.Value)
        {
            _blocked.Dequeue();
            if (queue.RetryAt is { } retryAt && retryAt.Value == due.At)
            {
                Activate(queue);
            }
        }
    }

    public void OnRouteChanged(RouteKey route)
    {
        if (_queues.TryGetValue(route, out var queue))
        {
            ReadSettings(queue);
            Activate(queue);
            Unblock(queue);
            OnSupplied(queue);
        }

        ForgetSome();
    }

    public void OnRoutesReplaced()
    {
        foreach (var queue in _queueList)
        {
            ReadSettings(queue);
            Unblock(queue);
        }
    }

    private void ReadSettings(RouteQueue queue)
    {
        if (context.Routes.TryGet(queue.Key, out var settings))
        {
            queue.Adopt(settings, context.Routes);
        }
    }

    /// <summary>Removes the queues of deleted routes. Each call checks only a few queues, so its cost is
    /// constant.</summary>
    private void ForgetSome()
    {
        for (var i = 0; i < QueuesToCheck && _queueList.Count > 0; i++)
        {
            _nextToCheck = (_nextToCheck + 1) % _queueList.Count;
            if (TryForget(_queueList[_nextToCheck]))
            {
                _queueList[_nextToCheck] = _queueList[^1];
                _queueList.RemoveAt(_queueList.Count - 1);
            }
        }
    }

    private bool TryForget(RouteQueue queue)
    {
        var isUsed = queue.Jobs.Count > 0 || queue.Backlogs.Count > 0 || queue.ClaimCount > 0 || queue.PendingCount > 0;
        var isWaiting = queue.Overflows.Count > 0 || queue.FullVNodes.Count > 0 || queue.IsActive;
        if (isUsed || isWaiting || context.Routes.TryGet(queue.Key, out _))
        {
            return false;
        }

        if (--queue.Database.QueueCount == 0)
        {
            _databases.Remove(queue.Database.Name);
        }

        queue.RetryAt = null;
        return _queues.Remove(queue.Key);
    }
}
