using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.SystemGroup;

/// <content>Divides limits and frees released shares. Only routes with a change are planned.</content>
public sealed partial class PermitGranter
{
    private const int TurnMs = 150;
    private const int ChangesMax = 512;

    private readonly Dictionary<RouteKey, RoutePermits> _permits = [];
    private readonly Queue<RoutePermits> _queue = new();
    private readonly PriorityQueue<RoutePermits, (long At, long Order)> _timers = new();
    private readonly List<PermitChange> _changes = [];
    private readonly List<RoutePermits> _changed = [];
    private GrantPermits? _pending;
    private MonoMs? _proposeAt;
    private long _timerCount;

    /// <summary>A holder without a response for a whole permit period has stopped using its shares.</summary>
    private void CheckHolders(MonoMs now)
    {
        foreach (var holder in _holders)
        {
            if (!holder.IsLapsed && IsPermitOver(holder, now))
            {
                Lapse(holder);
            }

            var isAway = holder.IsLapsed || now - holder.AdoptedAt >= DeafMs;
            if (isAway != holder.IsAway)
            {
                holder.IsAway = isAway;
                holder.Shares.ForEach(share => Queue(share.Route));
            }
        }

        for (var i = _holders.Count - 1; i >= 0; i--)
        {
            if (now - _holders[i].HeardAt >= ForgetMs && _holders[i].Shares.Count == 0)
            {
                _holders.RemoveAt(i);
            }
        }
    }

    private static bool IsPermitOver(PermitHolder holder, MonoMs now) =>
        now >= holder.AnsweredAt + PermitTiming.Waited(PermitTiming.PermitMs);

    private void Lapse(PermitHolder holder)
    {
        if (holder.IsLapsed)
        {
            return;
        }

        holder.IsLapsed = true;
        foreach (var share in holder.Shares)
        {
            share.Lapse(holder.AnsweredAt);
            Open(share);
            Queue(share.Route);
        }
    }

    /// <summary>Replans the routes of the pending grant once it is applied, so that raises can be announced.</summary>
    private void FinishPending()
    {
        if (_pending is null || _book.LastGrant != _pending.Grant)
        {
            return;
        }

        _pending = null;
        _proposeAt = null;
        _changed.ForEach(Queue);
        _changed.Clear();
    }

    private GrantPermits? Propose(MonoMs now)
    {
        QueueDue(now);
        if (_pending is null && _proposalPace.MayBegin(now))
        {
            PlanAll(now);
        }

        var isDue = _proposeAt is not { } last || now - last >= ProposeAgainMs;
        if (_pending is null || !isDue)
        {
            return null;
        }

        _proposeAt = now;
        return _pending;
    }

    private void PlanAll(MonoMs now)
    {
        _changes.Clear();
        while (_changes.Count < ChangesMax && _queue.TryDequeue(out var permits))
        {
            permits.IsQueued = false;
            Plan(permits, now);
        }

        if (_changes.Count > 0)
        {
            _proposalPace.OnBegun(_holders.Count, now);
            _pending = new GrantPermits
            {
                Grant = (_term.Value << 32) + ++_lastGrant,
                Permits = _changes.ToArray(),
            };
        }
    }

    private void Plan(RoutePermits permits, MonoMs now)
    {
        PlanCount++;
        _routes.TryGet(permits.Key, out var route);
        var limit = new PermitAmount(route?.Concurrency ?? 0, route?.RatePerSecond ?? 0);
        foreach (var share in permits.Shares)
        {
            var record = _book.Of(permits.Key, share.Holder.Node, share.Holder.Session);
            share.Applied = new PermitAmount(record.Slots, record.Rate);

            // The leases of a failed node move to other leaders, so its slots need not wait for their timeout.
            share.TimeoutMs = route is { IsPull: true }
                ? PermitTiming.LeaseHandoverMs
                : Math.Max(share.TimeoutMs, Math.Max(record.TimeoutMs, route?.TimeoutMs ?? 0));
        }

        var isPull = route is { IsPull: true };
        SetTargets(permits, permits.WithoutAbsentSlots(limit, now), now);
        if (isPull)
        {
            permits.WithdrawSlotsAbove(limit.Slots, now);
        }

        var free = Lower(permits, limit, isPull, now);
        RecordCooldown(permits, limit, now);
        var leaseRoom = isPull ? permits.Unrecorded(limit).Slots : 0;
        foreach (var share in permits.ListNeediestFirst())
        {
            Raise(share, ref free, share.SlotsToRecord(ref leaseRoom, now), now);
            QueueAnnouncement(share);
        }

        permits.Shares.RemoveAll(share => TryForget(share, now));
        SetTimer(permits, now);
    }

    private static void SetTargets(RoutePermits permits, PermitAmount limit, MonoMs now)
    {
        Span<ShareWish> slots = new ShareWish[permits.Shares.Count];
        Span<ShareWish> rates = new ShareWish[permits.Shares.Count];
        for (var i = 0; i < slots.Length; i++)
        {
            var share = permits.Shares[i];
            var wanted = WantedOf(share, limit);
            var rank = RankOf(share, now);
            var held = share.Holder.IsAway ? default : share.Applied.AtMost(share.HeldAtMost(now));
            var usedAt = share.UsedAt.Value;
            slots[i] = new ShareWish { Wanted = wanted.Slots, Held = held.Slots, Rank = rank, UsedAt = usedAt };
            rates[i] = new ShareWish { Wanted = wanted.Rate, Held = held.Rate, Rank = rank, UsedAt = usedAt };
            rates[i].Busy = share.BusyRate(now);
        }

        PermitShares.DivideSlots(limit.Slots, slots);
        PermitShares.DivideRate(limit.Rate, permits.RestingRate(now), rates);
        for (var i = 0; i < slots.Length; i++)
        {
            permits.Shares[i].Target = new PermitAmount(slots[i].Target, rates[i].Target);
        }
    }

    private static PermitAmount WantedOf(PermitShare share, PermitAmount limit) =>
        share.Holder.IsAway ? default : share.Wanted.AtMost(limit);

    /// <summary>Lower ranks come first: holders whose turn is running, then waiting holders (longest wait first), then
    /// holders whose turn is over.</summary>
    private static long RankOf(PermitShare share, MonoMs now)
    {
        if (share.Applied.IsNone)
        {
            return share.Since.Value;
        }

        return now < share.Since ? long.MinValue : long.MaxValue - share.Since.Value;
    }

    /// <summary>Lowers the records to what their holders may still have, and returns the free amount.</summary>
    private PermitAmount Lower(RoutePermits permits, PermitAmount limit, bool isPull, MonoMs now)
    {
        var free = limit;
        foreach (var share in permits.Shares)
        {
            var most = share.HeldAtMost(now);
            share.Record = share.Applied.AtMost(share.Target.AtLeast(most));
            free -= share.Record.AtLeast(most);
            if (share.Record.Rate < share.Applied.Rate)
            {
                share.StartCooldown(share.Applied.Rate, share.Record.Rate);
            }
        }

        var slots = isPull && !_takeover.KnowsLeases(now) ? 0 : free.Slots;
        var rate = free.Rate - permits.RestingRate(now);
        return new PermitAmount(slots, rate).AtLeast(default);
    }

    /// <summary>Keeps the rate that cools down in a record, so that the next granter can grant all other free rate at
    /// once.</summary>
    private void RecordCooldown(RoutePermits permits, PermitAmount limit, MonoMs now)
    {
        var rate = Math.Min(permits.RestingRate(now), permits.Unrecorded(limit).Rate);
        if (rate != _book.Of(permits.Key, NodeId.None, session: 0).Rate)
        {
            _changes.Add(new PermitChange(permits.Key, NodeId.None, Session: 0, Slots: 0, rate));
            _changed.Add(permits);
        }
    }

    /// <summary>Raises a share towards its target, as far as the free amount allows.</summary>
    private void Raise(PermitShare share, ref PermitAmount free, int slotsMin, MonoMs now)
    {
        var added = (share.Target - share.Record).AtLeast(default).AtMost(free);
        var next = (share.Record + added).AtLeast(new PermitAmount(slotsMin, 0));
        free -= added;
        if (next != share.Applied)
        {
            _changes.Add(new PermitChange(
                share.Route.Key, share.Holder.Node, share.Holder.Session, next.Slots, next.Rate));
            _changed.Add(share.Route);
            if (!added.IsNone)
            {
                share.RaisedAt = now;
            }

            if (share.Applied.IsNone)
            {
                share.Since = now + TurnMs;
            }
            else if (next.IsNone)
            {
                share.Since = now;
            }
        }
    }

    /// <summary>Announces a changed share at once, and repeats it until the holder confirms it.</summary>
    private static void QueueAnnouncement(PermitShare share)
    {
        var isLess = share.Reported.AtMost(share.Offer) != share.Offer;
        var isNews = share.Offer != share.Announced || (share.IsSettled && isLess);
        share.Holder.HasNews |= isNews;
        if (isNews || !share.IsSettled)
        {
            Open(share);
        }
        else
        {
            share.IsOpen = false;
        }
    }

    /// <summary>Removes a share if nothing is held, wanted or in flight.</summary>
    private static bool TryForget(PermitShare share, MonoMs now)
    {
        var isOver = share.Holder.IsLapsed || (share.IsSettled && share.Wanted.IsNone);
        if (!isOver || !share.Applied.IsNone || !share.Target.IsNone || !share.HeldAtMost(now).IsNone)
        {
            return false;
        }

        share.IsOpen = false;
        share.Holder.Shares.Remove(share);
        return true;
    }

    /// <summary>Schedules the route's next plan for when a turn, a cooldown or a permit ends.</summary>
    private void SetTimer(RoutePermits permits, MonoMs now)
    {
        permits.PlanAt = MonoMs.Never;
        if (permits.Shares.Count == 0 && permits.RestingRate(now) == 0)
        {
            Forget(permits);
            return;
        }

        var next = permits.NextRested();
        foreach (var share in permits.Shares)
        {
            if (now < share.Since && !share.Applied.IsNone)
            {
                next = MonoMs.Min(next, share.Since);
            }

            next = MonoMs.Min(next, share.NextExpiry(now));
            if (share.Target != share.Applied && now < _takeover.EndsAt)
            {
                next = MonoMs.Min(next, _takeover.EndsAt);
            }
        }

        permits.PlanAt = next;
        if (next.Value < long.MaxValue)
        {
            _timers.Enqueue(permits, (next.Value, ++_timerCount));
        }
    }

    /// <summary>A forgotten instance may still be queued. It must not remove its route's newer instance.</summary>
    private void Forget(RoutePermits permits)
    {
        if (_permits.TryGetValue(permits.Key, out var present) && present == permits)
        {
            _permits.Remove(permits.Key);
        }
    }

    private void QueueDue(MonoMs now)
    {
        while (_timers.TryPeek(out var permits, out var due) && due.At <= now.Value)
        {
            _timers.Dequeue();
            if (permits.PlanAt.Value == due.At)
            {
                Queue(permits);
            }
        }
    }

    private void Queue(RoutePermits permits)
    {
        if (!permits.IsQueued)
        {
            permits.IsQueued = true;
            _queue.Enqueue(permits);
        }
    }

    private RoutePermits PermitsOf(RouteKey route)
    {
        if (!_permits.TryGetValue(route, out var permits))
        {
            permits = new RoutePermits(route);
            _permits.Add(route, permits);
        }

        return permits;
    }
}
