using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>The workers' side of pull routes. A node with polls watches their route on all nodes, grants the polls'
/// free slots to the nodes that announce jobs, and passes the arriving jobs to the polls. No vnode is polled.</summary>
/// <remarks>See docs/adr/0039-workers-pull-under-leases.md.</remarks>
internal sealed class Polls(NodeContext node, PullPost post, Releases releases) : Duty
{
    /// <summary>A poll waits at least this long, in ms, because even a waiting job needs a commit.</summary>
    private const int WaitMsMin = 100;

    /// <summary>A response takes no further job once it has this many bytes.</summary>
    private const int ResponseBytesMax = 3 << 20;

    /// <summary>A watched route needs far less memory than a poll, so a node has room for more of them.</summary>
    private const int WatchedRoutesPerPoll = 8;

    private const int GatherCheckMs = 10;
    private readonly Dictionary<(RouteKey Route, bool SendsReceipts), RoutePolls> _routes = [];
    private readonly WaitingPolls _waiting = new(node.Options.PollsMax);
    private readonly WaitingWatches _watches = new(WatchedRoutesPerPoll * node.Options.PollsMax);
    private readonly OpenGrants _grants = new(node.Peers);
    private readonly List<RoutePolls> _news = [];
    private readonly PullMemory _memory = new(node.Options.Trigger.PullBytesMax);
    private readonly List<RoutePolls> _waitingForMemory = [];
    private readonly Queue<(RoutePolls Route, MonoMs Until)> _bufferEnds = new();
    private readonly Queue<(RoutePolls Route, MonoMs Until)> _gathering = new();
    private readonly List<(NodeId Node, int SlotCount)> _shares = [];
    private readonly List<NodeId> _peers = [];
    private MonoMs _watchAt;

    /// <summary>The bytes of the jobs that wait for a poll, or are expected from open grants.</summary>
    public long HeldBytes => _memory.Bytes;

    /// <summary>Whether a job waits for a poll, or an open grant may still bring one.</summary>
    public bool HasJobsInTransit => _bufferEnds.Count > 0 || _grants.NextDeadline != MonoMs.Never;

    private BriefPolls Brief => field ??= new(_waiting);

    public override bool HasWork(MonoMs now) => _news.Count > 0 || post.OwnSupplies.Count > 0;

    public override MonoMs NextDeadline(MonoMs now) => _routes.Count == 0 ? MonoMs.Never : MonoMs.Min(
        MonoMs.Min(node.CheckDeadline(_watchAt), _watches.NextDeadline),
        MonoMs.Min(_waiting.NextDeadline, Brief.NextDeadline),
        _grants.NextDeadline,
        MonoMs.Min(FirstOf(_bufferEnds), FirstOf(_gathering)));

    /// <summary>Begins a worker's poll. The response carries <paramref name="token"/>, and its body is a
    /// <see cref="PulledJobs"/>. A webhook route is refused with InvalidRequest.</summary>
    public void Open(ulong token, PollRequest poll, MonoMs now, NodeOutput output)
    {
        if (RefusalOf(poll.Route, now) is var refusal and not ErrorCode.None)
        {
            OpenCalls.Refuse(token, refusal, output);
            return;
        }

        var route = Use(poll.Route, poll.SendsReceipts, now, output);
        var isBrief = poll.WaitMs == 0;
        var waitMs = isBrief ? WaitMsMin + PullTiming.GrantMs : Math.Max(WaitMsMin, poll.WaitMs);
        var waiting = new Poll(token, route, poll.JobsMax, now + waitMs);
        _waiting.Add(waiting);
        if (isBrief)
        {
            Brief.Add(waiting, now + WaitMsMin);
        }
    }

    /// <summary>Begins a worker's watch. The response carries <paramref name="token"/>, and its body is a
    /// <see cref="WatchedRoutes"/>. The routes must be different ones of one database, and at least one.</summary>
    public void Open(ulong token, WatchRequest watch, MonoMs now, NodeOutput output)
    {
        if (RefusalOf(watch, now) is var refusal and not ErrorCode.None)
        {
            OpenCalls.Refuse(token, refusal, output);
            return;
        }

        var missing = watch.Routes.FindAll(key => !node.Routes.TryGet(key, out _));
        var present = watch.Routes.FindAll(key => node.Routes.TryGet(key, out _));
        var ofWebhooks = present.FindAll(key => node.Routes.TryGet(key, out var known) && !known.IsPull);
        if (ofWebhooks.Count > 0 || present.Count == 0)
        {
            WaitingWatches.Answer(token, new WatchedRoutes(ofWebhooks, missing), output);
            return;
        }

        // Announcements reach both instances of a route. Our workers send receipts, so their polls will use this one.
        var routes = present.ConvertAll(key => Use(key, sendsReceipts: true, now, output));
        _watches.Add(new WorkerWatch(token, routes, missing, now + Math.Max(WaitMsMin, watch.WaitMs)));
    }

    /// <summary>Ends a poll without jobs, or a watch, because its worker is gone. Does nothing if it has its response.
    /// </summary>
    public void End(ulong token, NodeOutput output)
    {
        _waiting.Answer(token, [], output);
        _watches.End(token, ready: [], output);
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind != NodeMessageKind.PullSupply)
        {
            return null;
        }

        // The jobs outlast the turn, and the message's bytes may not.
        if (PullSupply.Decode(message.Body.ToArray()) is not { } supply || message.From == node.Self)
        {
            return ErrorCode.MalformedFormat;
        }

        Take(message.From, supply, now, output);
        return ErrorCode.None;
    }

    public override void Advance(MonoMs now, NodeOutput output)
    {
        while (post.OwnSupplies.TryDequeue(out var supply))
        {
            Take(node.Self, supply, now, output);
        }

        while (_grants.TakeLapsed(now) is { } lapsed)
        {
            Note(lapsed);
        }

        while (_bufferEnds.TryPeek(out var end) && (end.Until <= now || node.IsLeaving))
        {
            ReleaseBuffered(_bufferEnds.Dequeue().Route, end.Until, now, output);
        }

        while (FirstOf(_gathering) <= now)
        {
            Note(_gathering.Dequeue().Route);
        }

        foreach (var route in _news)
        {
            route.HasNews = false;
            HandOver(route, now, output);
        }

        Brief.Advance(now, output);
        GrantFreedMemory(now, output);
        foreach (var route in _news)
        {
            Grant(route, now, output);
            _watches.Wake(route, now, output);
        }

        _news.Clear();
        _waiting.EndThrough(node.IsLeaving ? MonoMs.Never : now, output);
        _watches.EndThrough(node.IsLeaving ? MonoMs.Never : now, output);
        WatchAll(now, output);
    }

    private static MonoMs FirstOf(Queue<(RoutePolls Route, MonoMs Until)> timers) =>
        timers.TryPeek(out var first) ? first.Until : MonoMs.Never;

    private ErrorCode RefusalOf(RouteKey key, MonoMs now) =>
        node.IsLeaving || !node.Gate.IsConfirmed(now) ? ErrorCode.Unavailable
        : !node.Routes.TryGet(key, out var route) ? ErrorCode.RouteNotFound
        : !route.IsPull ? ErrorCode.InvalidRequest
        : _waiting.HasRoom(key) ? ErrorCode.None
        : ErrorCode.Overloaded;

    private ErrorCode RefusalOf(WatchRequest watch, MonoMs now)
    {
        if (node.IsLeaving || !node.Gate.IsConfirmed(now))
        {
            return ErrorCode.Unavailable;
        }

        return _watches.HasRoom(watch.Routes[0].Database) ? ErrorCode.None : ErrorCode.Overloaded;
    }

    /// <summary>Returns the state of a route for which a worker waits, and has its jobs announced.</summary>
    private RoutePolls Use(RouteKey key, bool sendsReceipts, MonoMs now, NodeOutput output)
    {
        if (!_routes.TryGetValue((key, sendsReceipts), out var route))
        {
            route = new RoutePolls(key, _memory) { SendsReceipts = sendsReceipts };
            _routes.Add((key, sendsReceipts), route);
            Watch(route, output);
        }

        route.WatchedUntil = now + PullTiming.WatchMs;
        Note(route);
        return route;
    }

    private void Note(RoutePolls route)
    {
        if (!route.HasNews)
        {
            route.HasNews = true;
            _news.Add(route);
        }
    }

    private void Take(NodeId from, PullSupply supply, MonoMs now, NodeOutput output)
    {
        var isLate = false;
        var sendsReceipts = _grants.SendsReceipts(supply.Grant);
        var isNew = supply.Session == node.Gate.Session
            && (supply.Grant == 0 || _grants.TryTake(from, supply, now, out isLate));
        if (!isNew)
        {
            return;
        }

        var route = _routes.GetValueOrDefault((supply.Route, sendsReceipts));
        foreach (var job in supply.Handed.Jobs)
        {
            job.From = from;
            if (isLate || route is null)
            {
                releases.Add(job, now, output);
                continue;
            }

            route.Buffer(new BufferedJob(job, now + PullTiming.BufferMs));
        }

        NoteSupply(route, from, supply, now);
        NoteSupply(_routes.GetValueOrDefault((supply.Route, !sendsReceipts)), from, supply, now);
        if (route is { Jobs.Count: > 0 } && supply.Handed.Jobs.Count > 0)
        {
            _bufferEnds.Enqueue((route, now + PullTiming.BufferMs));
        }
    }

    private void NoteSupply(RoutePolls? route, NodeId from, PullSupply supply, MonoMs now)
    {
        if (route is not null)
        {
            route.OnSupply(from, supply.Waiting, now);
            Note(route);
        }
    }

    /// <summary>Gives the buffered jobs to the oldest polls. A pause is in force once all nodes know it, so this node
    /// checks it again.</summary>
    private void HandOver(RoutePolls route, MonoMs now, NodeOutput output)
    {
        var mayHandOver = node.Gate.IsConfirmed(now) && node.Routes.TryGet(route.Key, out var known) && !known.IsPaused;
        mayHandOver &= route.Jobs.Count > 0 && !HasClosed(route, now);
        while (mayHandOver && route.Jobs.Count > 0 && route.Polls.First?.Value is { } poll)
        {
            if (route.IsGathering(poll, now))
            {
                _gathering.Enqueue((route, now + GatherCheckMs));
                return;
            }

            var jobsMax = route.PartOf(poll);
            var jobs = new List<PulledJob>(Math.Min(jobsMax, route.Jobs.Count));
            for (var bytes = 0; jobs.Count < jobsMax && bytes < ResponseBytesMax && route.Jobs.Count > 0;)
            {
                jobs.Add(route.TakeBuffered());
                bytes += jobs[^1].Bytes;
            }

            var hasConcurrency = node.Routes.TryGet(route.Key, out var settings) && settings.Concurrency > 0;
            var awaitsReports = hasConcurrency || jobs.Exists(static job => job.Content.Lane.IsSet);
            _waiting.Answer(poll.Token, jobs, output, awaitsReports);
        }
    }

    /// <summary>Returns whether a route has closed while its jobs were on their way. If this node does not know the
    /// clock of their vnode, the leader's check stands.</summary>
    private bool HasClosed(RoutePolls route, MonoMs now) =>
        node.Clock.TryNow(route.Jobs.Peek().Job.Group, now, out var time)
        && node.Trigger.Policy.HasClosedInTransit(route.Key, time);

    private void Grant(RoutePolls route, MonoMs now, NodeOutput output)
    {
        _shares.Clear();
        route.Divide(now, _shares);
        foreach (var (leader, slotCount) in _shares)
        {
            var number = _grants.Add(route, leader, slotCount, now);
            var demand = new PullDemand(route.Key, node.Gate.Session, number, slotCount, route.SendsReceipts);
            post.Send(leader, demand, output);
        }

        if (!route.WaitsForMemory && route.RoomBytes <= 0)
        {
            route.WaitsForMemory = true;
            _waitingForMemory.Add(route);
        }
    }

    /// <summary>Serves the routes that wait for memory, oldest first. A route that needs more goes last.</summary>
    private void GrantFreedMemory(MonoMs now, NodeOutput output)
    {
        var count = _memory.HasFreed ? _waitingForMemory.Count : 0;
        var keptCount = 0;
        _memory.HasFreed = false;
        for (var i = 0; i < count; i++)
        {
            var route = _waitingForMemory[i];
            if (route.RoomBytes <= 0)
            {
                _waitingForMemory[keptCount++] = route;
                continue;
            }

            route.WaitsForMemory = false;
            Grant(route, now, output);
        }

        _waitingForMemory.RemoveRange(keptCount, count - keptCount);
    }

    private void ReleaseBuffered(RoutePolls route, MonoMs until, MonoMs now, NodeOutput output)
    {
        while (route.Jobs.TryPeek(out var buffered) && buffered.Until <= until)
        {
            releases.Add(route.TakeBuffered(), now, output);
            route.ReleasedAt = now;
            Note(route);
        }
    }

    /// <summary>Repeats the watches, and forgets the routes that have had no poll for a while.</summary>
    private void WatchAll(MonoMs now, NodeOutput output)
    {
        if (now < _watchAt)
        {
            return;
        }

        _watchAt = now + PullTiming.WatchEveryMs;
        foreach (var route in _routes.Values)
        {
            if (route.Polls.Count > 0 || route.Watches.Count > 0 || now < route.WatchedUntil)
            {
                Watch(route, output);
            }
            else if (route is { GrantedCount: 0, Jobs.Count: 0 })
            {
                _routes.Remove((route.Key, route.SendsReceipts));
            }
        }
    }

    private void Watch(RoutePolls route, NodeOutput output)
    {
        node.Messenger.FindPeers(_peers);
        _peers.Add(node.Self);
        foreach (var peer in _peers)
        {
            post.Send(peer, new PullDemand(route.Key, node.Gate.Session, Grant: 0, SlotCount: 0), output);
        }
    }
}
