namespace TimeMachine.Core.Routing;

/// <summary>Requests that wait for one node. Databases take turns, so none waits for what another one has sent before;
/// one with a large request lets the others go first for a while. One owner.</summary>
public sealed class WaitingRequests
{
    private readonly Dictionary<string, DatabaseLanes> _databases = new(StringComparer.Ordinal);
    private readonly Queue<string> _turns = new();

    /// <summary>How many requests wait.</summary>
    public int Count { get; private set; }

    /// <summary>Adds a request behind those of its kind.</summary>
    public void Add(in QueuedRequest request)
    {
        var database = request.Database;
        if (!_databases.TryGetValue(database, out var lanes))
        {
            lanes = new DatabaseLanes();
            _databases.Add(database, lanes);
            _turns.Enqueue(database);
        }

        lanes.Add(request);
        Count++;
    }

    /// <summary>Takes the request whose turn it is.</summary>
    public bool TryTake(out QueuedRequest request)
    {
        request = default;
        while (_turns.TryDequeue(out var database))
        {
            var lanes = _databases[database];
            if (lanes.Debt > 0 && _turns.Count > 0)
            {
                lanes.Debt--;
                _turns.Enqueue(database);
                continue;
            }

            var isTaken = lanes.TryTake(out request);
            if (lanes.Count > 0)
            {
                _turns.Enqueue(database);
            }
            else
            {
                _databases.Remove(database);
            }

            if (isTaken)
            {
                Count--;
                return true;
            }
        }

        return false;
    }

    /// <summary>Takes the single requests that have waited since before a time.</summary>
    /// <param name="time">The time.</param>
    /// <param name="expired">Is appended to.</param>
    public void TakeSinglesBefore(MonoMs time, List<QueuedRequest> expired)
    {
        foreach (var database in _turns)
        {
            while (_databases[database].TryTakeSingleBefore(time, out var request))
            {
                expired.Add(request);
                Count--;
            }
        }
    }
}
