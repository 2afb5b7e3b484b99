using TimeMachine.Core.Calls;

namespace TimeMachine.Core.Routing;

/// <summary>Queues requests until the leaders of their vnodes have capacity, so that no node gets more than it can
/// process promptly. The queues are fair. A request that would wait too long is refused before it is sent. Not
/// thread-safe.</summary>
public sealed class Intake(IntakeOptions options, LeaderCache leaders)
{
    /// <summary>About the memory of a request without its meta, including its reply.</summary>
    private const int RequestBytes = 768;

    private readonly Dictionary<ulong, int> _largeInFlight = [];
    private readonly Dictionary<NodeId, Destination> _destinations = [];
    private readonly List<Destination> _order = [];
    private readonly Dictionary<ulong, (Destination Destination, int Cost, MonoMs SentAt)> _open = [];
    private readonly Queue<(ulong Token, MonoMs SentAt)> _sent = new();
    private readonly WaitEstimate _estimate = new();
    private readonly StandingQueues _standing = new(options);
    private MonoMs _nextExpiry;
    private long _inFlightBytes;

    /// <summary>The memory of the waiting requests, and of the large ones that have no response yet.</summary>
    public long Bytes => _estimate.Bytes + ((long)WaitingCount * RequestBytes) + _inFlightBytes;

    /// <summary>The usual size of the result of a read. It counts against the window like the meta of a write.
    /// </summary>
    public int ReadBytes { get; set; }

    /// <summary>The number of requests that are queued and not yet sent.</summary>
    public int WaitingCount => _estimate.Count;

    /// <summary>When to call <see cref="Expire"/>, if nothing else happens.</summary>
    public MonoMs NextDeadline => WaitingCount > 0 ? _nextExpiry : MonoMs.Never;

    /// <summary>How long a refused caller should wait, in ms.</summary>
    public long RetryAfterMs(string database) =>
        Math.Max(_estimate.WaitMs(database, ofBatches: false), _estimate.WaitMs(database, ofBatches: true));

    /// <summary>Returns whether a batch of <paramref name="count"/> requests with <paramref name="bytes"/> of meta may
    /// begin. If so, all of its requests are accepted.</summary>
    public bool MayBegin(string database, int count, long bytes) =>
        (WaitingCount == 0 && Bytes < options.WaitingBytesMax)
        || (WaitingCount + count <= options.WaitingMax
            && HasMemory(database, bytes + ((long)count * RequestBytes))
            && _estimate.WaitMs(database, ofBatches: true) <= options.BatchWaitMsMax);

    /// <summary>Queues a request, or returns false if it would wait too long. <paramref name="batch"/> identifies a
    /// batch that <see cref="MayBegin"/> has allowed; 0 means a single request.</summary>
    public bool TryAdd(ulong token, KeyedCall request, ulong batch, MonoMs now)
    {
        var queued = new QueuedRequest(token, request, batch, ShardMap.VNodeOf(request.Key, leaders.VNodeCount), now);
        var destination = DestinationOf(leaders.Expected(queued.VNode));
        if (batch == 0 && WaitingCount > 0 && IsTooMuch(queued, destination))
        {
            return false;
        }

        if (batch == 0 && queued.IsLarge && !HasMemory(queued.Database, request.PayloadBytes))
        {
            return false;
        }

        if (WaitingCount == 0)
        {
            _nextExpiry = now + options.ExpiryEveryMs;
        }

        _estimate.Add(queued, 1);
        destination.Queue.Add(queued);
        return true;
    }

    /// <summary>Dequeues a request for a node that has capacity. Pass both to <see cref="OnSent"/>.</summary>
    public bool TryTake(out NodeId node, out QueuedRequest request)
    {
        bool hasMoved;
        do
        {
            hasMoved = false;
            for (var i = 0; i < _order.Count; i++)
            {
                if (TryTakeOf(_order[i], ref hasMoved, out request))
                {
                    node = _order[i].Node;
                    _estimate.Add(request, -1);
                    return true;
                }
            }
        }
        while (hasMoved);

        node = default;
        request = default;
        return false;
    }

    /// <summary>Counts a sent request against the node's window.</summary>
    public void OnSent(NodeId node, in QueuedRequest request, MonoMs now)
    {
        var destination = DestinationOf(node);
        var cost = request.Cost + (request.Request.IsRead ? ReadBytes / QueuedRequest.BytesPerCost : 0);
        destination.Window.OnSent(cost);
        _open.Add(request.Token, (destination, cost, now));
        _sent.Enqueue((request.Token, now));
        if (request.IsLarge)
        {
            _largeInFlight.Add(request.Token, request.Request.PayloadBytes);
            _inFlightBytes += request.Request.PayloadBytes;
        }
    }

    /// <summary>Releases the window capacity of a request that has its response.</summary>
    public void OnEnded(ulong token, MonoMs now)
    {
        _estimate.OnEnded(_open.TryGetValue(token, out var open) ? open.Cost : 1, now);
        GivePlaceBack(token, now);
        if (_largeInFlight.Remove(token, out var bytes))
        {
            _inFlightBytes -= bytes;
        }
    }

    /// <summary>Releases the window capacity of overdue requests. Moves single requests that have waited too long to
    /// <paramref name="expired"/>; they were never sent.</summary>
    public void Expire(MonoMs now, List<QueuedRequest> expired)
    {
        while (_sent.TryPeek(out var sent)
            && (now - sent.SentAt >= options.PlaceMsMax || !_open.ContainsKey(sent.Token)))
        {
            _sent.Dequeue();
            GivePlaceBack(sent.Token, now);
        }

        if (now < _nextExpiry || WaitingCount == 0)
        {
            return;
        }

        _nextExpiry = now + options.ExpiryEveryMs;
        _standing.Expire(now);
        var first = expired.Count;
        foreach (var destination in _order)
        {
            destination.Queue.TakeSinglesBefore(new MonoMs(now.Value - options.SingleWaitMsMax), expired);
        }

        for (var i = first; i < expired.Count; i++)
        {
            _estimate.Add(expired[i], -1);
        }
    }

    /// <summary>Moves requests whose vnode has a new leader to that leader's queue.</summary>
    private bool TryTakeOf(Destination destination, ref bool hasMoved, out QueuedRequest request)
    {
        request = default;
        while (destination.Window.HasRoom && destination.Queue.TryTake(out request))
        {
            var leader = leaders.Expected(request.VNode);
            if (leader == destination.Node)
            {
                return true;
            }

            DestinationOf(leader).Queue.Add(request);
            hasMoved = true;
        }

        return false;
    }

    private bool IsTooMuch(in QueuedRequest queued, Destination destination)
    {
        // The queue for one slow node is no reason to refuse requests that another node can take at once.
        var waitMs = _estimate.WaitMs(queued.Database, ofBatches: false);
        return (_standing.IsStanding(queued.Database, waitMs, queued.Since) && !destination.Window.HasRoom)
            || waitMs > options.SingleWaitMsMax
            || WaitingCount >= options.WaitingMax
            || (Bytes >= options.WaitingBytesMax && _estimate.HasWaiting(queued.Database));
    }

    /// <summary>A quarter of the memory is kept for databases without waiting requests.</summary>
    private bool HasMemory(string database, long bytes)
    {
        var keptBytes = _estimate.HasWaiting(database) ? options.WaitingBytesMax / 4 : 0;
        return Bytes + bytes <= options.WaitingBytesMax - keptBytes;
    }

    private void GivePlaceBack(ulong token, MonoMs now)
    {
        if (_open.Remove(token, out var open))
        {
            open.Destination.Window.OnEnded(open.Cost, now - open.SentAt, now);
        }
    }

    private Destination DestinationOf(NodeId node)
    {
        if (!_destinations.TryGetValue(node, out var destination))
        {
            destination = new Destination(node, new RequestWindow(options.Window));
            _destinations.Add(node, destination);
            _order.Add(destination);
        }

        return destination;
    }

    private sealed record Destination(NodeId Node, RequestWindow Window)
    {
        public WaitingRequests Queue { get; } = new();
    }
}
