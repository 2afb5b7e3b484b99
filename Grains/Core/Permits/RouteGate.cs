using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Permits;

/// <summary>Decides whether a node may send to a route now: its route table must be confirmed, and for a limited route
/// its share of the cluster's limit must have a free slot. Not thread-safe.</summary>
public sealed partial class RouteGate
{
    private const int AheadCalmMs = 1_000;
    private readonly RouteGateOptions _options;
    private readonly NodeId _self;
    private readonly ulong _incarnation;
    private readonly RouteTable _routes;
    private readonly Dictionary<RouteKey, RouteUse> _uses = [];

    /// <summary>Creates a gate without a permit. <paramref name="incarnation"/> identifies the node's disk and
    /// <paramref name="session"/> its process; both are random numbers.</summary>
    public RouteGate(
        RouteGateOptions options, NodeId self, ulong incarnation, ulong session, RouteTable routes)
    {
        _options = options;
        _self = self;
        _incarnation = incarnation;
        Session = session;
        _routes = routes;
    }

    /// <summary>The random number of this process. Permits belong to a process, not to a node.</summary>
    public ulong Session { get; }

    /// <summary>Reserves a slot for one attempt, before its claim. Pass the route as it is in the table, and release
    /// the slot with <see cref="Unreserve(RouteKey, MonoMs, bool)"/>. <paramref name="waitingCount"/> is the number
    /// of the route's due jobs on this node, including this one.</summary>
    /// <returns>False if nothing may be claimed for the route now.</returns>
    public bool TryReserve(Route route, MonoMs now, int waitingCount = 1)
    {
        if (!IsConfirmed(now) || route.IsPaused)
        {
            return false;
        }

        var use = Touch(route, now);
        use.WaitingCount = waitingCount;
        if (!HasSlot(route, use, now) || !HasWriteSlotSoon(route, use, now))
        {
            OnRefused(route, use, now);
            return false;
        }

        use.OnReserved(now);
        if (route.RatePerSecond > 0 && IsSlotFar(route, use, now))
        {
            use.LacksRate = true;
            AskForMore(route, use, now);
        }

        return true;
    }

    /// <summary>Takes a slot of the rate, right before the socket write of a reserved attempt.</summary>
    /// <returns>False if no slot is open: wait briefly, or release the claim.</returns>
    /// <exception cref="InvariantViolationException">The route has no reserved attempt that is still
    /// unwritten.</exception>
    public bool TryTakeWriteSlot(Route route, MonoMs now)
    {
        var use = Touch(route, now);
        Invariant.Require(use.Unwritten > 0);
        if (route.RatePerSecond > 0)
        {
            var share = HasPermit(now) ? Math.Min(use.HeldRate, route.RatePerSecond) : 0;
            if (share == 0 || !use.Sends.HasRoomFor(share, now))
            {
                return false;
            }

            var lostMs = use.Pacer.OpenForMs(share, now);
            if (!use.Pacer.TryTake(share, now))
            {
                return false;
            }

            use.PacedBy = share;
            AdaptAhead(use, Math.Min(lostMs, now - use.StarvedAt), now);
            OnSmallRate(route, use);
        }

        use.OnWritten(now);
        GiveBack(use);
        return true;
    }

    /// <summary>Releases a slot when the outcome is known, or the claim was released or refused.
    /// <paramref name="written"/> is whether <see cref="TryTakeWriteSlot"/> returned true for the attempt.</summary>
    /// <exception cref="InvariantViolationException">More slots are released than were reserved.</exception>
    public void Unreserve(RouteKey route, MonoMs now, bool written)
    {
        var isThere = _uses.TryGetValue(route, out var use);
        Invariant.Require(isThere && use!.InUse > 0);
        use!.InUse--;
        if (!written)
        {
            use.Unwritten--;
        }

        use.Roll(now);
        Invariant.Require(use.Unwritten >= 0 && use.InUse >= use.Unwritten);
        if (use.HasShare)
        {
            GiveBack(use);
        }
        else if (use.InUse == 0)
        {
            _uses.Remove(route);
        }
    }

    /// <inheritdoc cref="Unreserve(RouteKey, MonoMs, bool)"/>
    public void Unreserve(Route route, MonoMs now, bool written) => Unreserve(route.Key, now, written);

    /// <summary>Returns whether <see cref="TryReserve"/> would succeed. Reserves and requests nothing.</summary>
    public bool HasCapacity(RouteKey key, MonoMs now)
    {
        if (!_routes.TryGet(key, out var route) || route.IsPaused || !IsConfirmed(now))
        {
            return false;
        }

        if (!_uses.TryGetValue(key, out var use))
        {
            return !route.IsLimited;
        }

        return HasSlot(route, use, now) && HasWriteSlotSoon(route, use, now);
    }

    /// <summary>Returns when to retry a refused job unless its share grows first, in ms: when the pacer's next slot can
    /// be reserved, but at most <see cref="RouteGateOptions.RetryMs"/>.</summary>
    public int RetryAfterMs(RouteKey key, MonoMs now)
    {
        if (!_routes.TryGet(key, out var route) || !_uses.TryGetValue(key, out var use))
        {
            return _options.RetryMs;
        }

        var share = RateShare(route, use, now);
        if (share == 0 || !HasSlot(route, use, now))
        {
            return _options.RetryMs;
        }

        var waitMs = use.Pacer.SlotAt(share, use.Unwritten, now) - use.AheadMs - now;
        return (int)Math.Clamp(waitMs, 1, _options.RetryMs);
    }

    /// <summary>Requests a share of a limited route in advance, because its jobs will be due soon.</summary>
    public void Expect(Route route, MonoMs now)
    {
        if (!route.IsLimited)
        {
            return;
        }

        var use = Touch(route, now);
        if (HasNoShare(route, use, now))
        {
            OnRefused(route, use, now);
        }
    }

    /// <summary>Returns this node's current share of a route's limits; zero without a valid permit.</summary>
    public PermitGrant ShareOf(Route route, MonoMs now)
    {
        return HasPermit(now) && _uses.TryGetValue(route.Key, out var use)
            ? new PermitGrant(
                route.Key, Math.Min(use.Slots, route.Concurrency), Math.Min(use.HeldRate, route.RatePerSecond))
            : new PermitGrant(route.Key, 0, 0);
    }

    /// <summary>Returns the sends per second that paced a route's last send; 0 if there was none lately.</summary>
    public int PaceOf(RouteKey key) => _uses.TryGetValue(key, out var use) ? use.PacedBy : 0;

    /// <summary>Returns how many slots of a route the claims of this node use.</summary>
    public int InUse(RouteKey key) => _uses.TryGetValue(key, out var use) ? use.InUse - use.LeaseCount : 0;

    private bool HasSlot(Route route, RouteUse use, MonoMs now) =>
        route.Concurrency == 0 || use.InUse < SlotShare(route, use, now);

    private bool HasWriteSlotSoon(Route route, RouteUse use, MonoMs now)
    {
        var share = RateShare(route, use, now);
        return route.RatePerSecond == 0
            || (share > 0 && use.Pacer.SlotAt(share, use.Unwritten, now) <= now + use.AheadMs);
    }

    /// <summary>Whether a larger share would send a reserved attempt earlier.</summary>
    private bool IsSlotFar(Route route, RouteUse use, MonoMs now) =>
        use.Pacer.SlotAt(RateShare(route, use, now), use.Unwritten - 1, now) > now + RouteGateOptions.AheadMinMs;

    private bool HasNoShare(Route route, RouteUse use, MonoMs now) =>
        (route.Concurrency > 0 && SlotShare(route, use, now) == 0)
        || (route.RatePerSecond > 0 && RateShare(route, use, now) == 0);

    private int SlotShare(Route route, RouteUse use, MonoMs now) =>
        HasPermit(now) ? Math.Min(use.Slots, route.Concurrency) : 0;

    private int RateShare(Route route, RouteUse use, MonoMs now) =>
        HasPermit(now) ? Math.Min(use.Rate, route.RatePerSecond) : 0;

    private RouteUse Touch(Route route, MonoMs now)
    {
        var use = UseOf(route.Key);
        use.TouchedAt = now;
        if (route.IsLimited && !use.HasShare)
        {
            Permit(use);
        }

        return use;
    }

    private RouteUse UseOf(RouteKey key)
    {
        if (!_uses.TryGetValue(key, out var use))
        {
            use = new RouteUse(key);
            _uses.Add(key, use);
        }

        return use;
    }

    /// <summary>Reserves further ahead when slots were missed while claims were being committed. Otherwise slowly
    /// reduces the lead time.</summary>
    private static void AdaptAhead(RouteUse use, long lostMs, MonoMs now)
    {
        var isLost = lostMs > 0 && use.RefusedAt is not null;
        var isCalm = now - use.AheadSince >= AheadCalmMs;
        if (!isLost && !isCalm)
        {
            return;
        }

        var less = use.AheadMs - ((use.AheadMs - RouteGateOptions.AheadMinMs + 7) / 8);
        var more = Math.Min(use.AheadMs + lostMs, RouteGateOptions.AheadMaxMs);
        use.AheadMs = (int)(isLost ? more : less);
        use.AheadSince = now;
    }
}
