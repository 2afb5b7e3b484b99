using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>The leader's side of pull routes. It announces due jobs to the nodes that watch their route, has jobs
/// claimed for the slots that those nodes grant, and hands each job over at its due time.</summary>
internal sealed class JobOffers(NodeContext node, Triggers triggers, Leases leases, PullPost post) : Duty
{
    /// <summary>A larger message would not take the peer link. One large job still has a message to itself.</summary>
    private const int MessageBytesMax = 48 * 1024;

    private static readonly PulledJobs NoJobs = new([]);
    private readonly Dictionary<RouteKey, List<Watcher>> _watchers = [];
    private readonly List<Offer> _offers = [];
    private readonly List<PulledJob> _handed = [];
    private MonoMs _next = MonoMs.Never;
    private MonoMs _expireAt;

    private PullRoutes Routes => node.Trigger.Pull;

    public override bool HasWork(MonoMs now) => post.OwnDemands.Count > 0;

    public override MonoMs NextDeadline(MonoMs now) => _next;

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind != NodeMessageKind.PullDemand)
        {
            return null;
        }

        if (PullDemand.Decode(message.Body.Span) is not { } demand || message.From == node.Self)
        {
            return ErrorCode.MalformedFormat;
        }

        Take(message.From, demand, now);
        return ErrorCode.None;
    }

    public override void Advance(MonoMs now, NodeOutput output)
    {
        while (post.OwnDemands.TryDequeue(out var demand))
        {
            Take(node.Self, demand, now);
        }

        _next = MonoMs.Never;
        foreach (var offer in _offers)
        {
            Serve(offer, now, output);
        }

        _offers.RemoveAll(static offer => offer.ToldCount == 0);
        foreach (var route in Routes.Supplied)
        {
            Announce(route, now, output);
        }

        Routes.Supplied.Clear();
        if (now >= _expireAt)
        {
            ForgetWatchers(now);
        }
    }

    private void Take(NodeId front, in PullDemand demand, MonoMs now)
    {
        if (!_watchers.TryGetValue(demand.Route, out var watchers))
        {
            _watchers.Add(demand.Route, watchers = []);
        }

        var session = demand.Session;
        if (watchers.Find(known => known.Node == front && known.Session == session) is not { } watcher)
        {
            watchers.Add(watcher = new Watcher(front, session));
        }

        watcher.Until = now + PullTiming.WatchMs;
        _next = now;
        if (demand.SlotCount == 0)
        {
            Routes.Supplied.Add(demand.Route);
        }
        else if (demand.Grant > watcher.LastGrant)
        {
            // A duplicate must not be spent twice. A grant that was overtaken lapses at its sender.
            watcher.LastGrant = demand.Grant;
            var grant = Routes.Open(demand.Route, demand.SlotCount);
            grant.AwaitsReceipts = demand.SendsReceipts;
            _offers.Add(new Offer(watcher, demand.Grant, grant, now + PullTiming.UnspentMs));
        }
    }

    private void Announce(RouteKey route, MonoMs now, NodeOutput output)
    {
        if (!_watchers.TryGetValue(route, out var watchers) || SupplyOf(route) is not { Count: > 0 } supply)
        {
            return;
        }

        // Each node first hears of its part, so that the nearest one does not take a whole burst. The response to its
        // grant announces the rest.
        var present = watchers.FindAll(watcher => now < watcher.Until);
        foreach (var watcher in present)
        {
            var part = supply with { Count = ((supply.Count - 1) / present.Count) + 1 };
            post.Send(watcher.Node, new PullSupply(route, part, watcher.Session, 0, 0, NoJobs), output);
        }
    }

    private Supply SupplyOf(RouteKey route) => node.Trigger.IsStopping ? default : Routes.SupplyOf(route);

    private void Serve(Offer offer, MonoMs now, NodeOutput output)
    {
        var grant = offer.Grant;
        if (grant.UnspentCount > 0 && (now >= offer.CloseAt || SupplyOf(grant.Queue.Key).Count == 0))
        {
            grant.Close();
        }

        if (grant.UnspentCount > 0)
        {
            _next = MonoMs.Min(_next, offer.CloseAt);
        }

        var keptCount = 0;
        for (var i = 0; i < grant.Claims.Count; i++)
        {
            if (!TryEnd(grant.Claims[i], offer.Watcher.Node, now, output))
            {
                grant.Claims[keptCount++] = grant.Claims[i];
            }
        }

        grant.Claims.RemoveRange(keptCount, grant.Claims.Count - keptCount);

        // A full grant returns its slots only with its jobs. Without their sizes, the watcher would grant them again.
        var awaitsJobs = grant.IsFull && keptCount > 0 && _handed.Count == 0;
        if (grant.LeftCount < offer.ToldCount && !awaitsJobs)
        {
            Report(offer, output);
        }
    }

    /// <summary>Hands a claim's job over if it is due, and passes the same check as a webhook.</summary>
    /// <returns>False if the claim still waits for its commit or its time.</returns>
    private bool TryEnd(ClaimRecord claim, NodeId front, MonoMs now, NodeOutput output)
    {
        if (claim.Group.IsOver || claim.Stage != ClaimStage.Ready)
        {
            return claim.Group.IsOver || claim.Stage != ClaimStage.Proposed;
        }

        var answer = now < claim.HandOverAt
            ? new SendAnswer(SendDecision.Wait, claim.HandOverAt)
            : triggers.BeginSend(claim.Group.Id, claim.Number, now);
        if (answer.Decision == SendDecision.Wait)
        {
            claim.HandOverAt = answer.AskAgainAt;
            _next = MonoMs.Min(_next, answer.AskAgainAt);
            return false;
        }

        if (answer.Decision == SendDecision.Write)
        {
            _handed.Add(JobOf(claim));

            // The lease takes its slot first. Otherwise the claim would give it to another node.
            leases.OnHandedOver(claim, front, now, output);
            Routes.OnHandedOver(claim);
        }

        return true;
    }

    private static PulledJob JobOf(ClaimRecord claim) => new()
    {
        Group = claim.Group.Id,
        Key = claim.Key,
        Lease = new LeaseId(claim.Route!.Key, claim.Version, claim.Number, claim.Salt),
        Attempt = claim.Attempt,
        TriggerTime = claim.TriggerTime,
        LeaseMs = claim.LeaseMs,
        TimeoutMs = claim.Route.TimeoutMs,
        Content = claim.Content,
        LapseCount = claim.LapseCount,
    };

    /// <summary>Sends the jobs that were just handed over, and returns the slots that will bring no job.</summary>
    private void Report(Offer offer, NodeOutput output)
    {
        var (route, watcher) = (offer.Grant.Queue.Key, offer.Watcher);
        var (supply, first) = (SupplyOf(route), 0);
        do
        {
            var count = 0;
            for (var bytes = 0; first + count < _handed.Count; count++)
            {
                bytes += _handed[first + count].Bytes;
                if (count > 0 && bytes > MessageBytesMax)
                {
                    break;
                }
            }

            var jobs = new PulledJobs(_handed.GetRange(first, count));
            first += count;
            offer.ToldCount = offer.Grant.LeftCount + _handed.Count - first;
            var message = new PullSupply(route, supply, watcher.Session, offer.Number, offer.ToldCount, jobs);
            post.Send(watcher.Node, message, output);
        }
        while (first < _handed.Count);

        _handed.Clear();
    }

    /// <summary>A watcher is remembered for longer than it gets announcements, to recognize its duplicates.</summary>
    private void ForgetWatchers(MonoMs now)
    {
        _expireAt = now + PullTiming.WatchMs;
        foreach (var (route, watchers) in _watchers)
        {
            watchers.RemoveAll(watcher => now - watcher.Until >= OpenGrants.RememberedMs);
            if (watchers.Count == 0)
            {
                _watchers.Remove(route);
            }
        }
    }

    private sealed class Watcher(NodeId node, ulong session)
    {
        public NodeId Node => node;

        public ulong Session => session;

        public MonoMs Until { get; set; }

        public long LastGrant { get; set; }
    }

    private sealed class Offer(Watcher watcher, long number, Grant grant, MonoMs closeAt)
    {
        public Watcher Watcher => watcher;

        public long Number => number;

        public Grant Grant { get; } = grant;

        public MonoMs CloseAt => closeAt;

        /// <summary>How many more jobs the watcher expects.</summary>
        public int ToldCount { get; set; } = grant.LeftCount;
    }
}
