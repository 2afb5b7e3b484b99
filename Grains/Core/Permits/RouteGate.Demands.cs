using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Permits;

/// <content>Demands that the node reports to the granter. Only changes are reported.</content>
public sealed partial class RouteGate
{
    private const int SmallLimit = 50;
    private const int IdleMs = 3_000;
    private readonly List<RouteUse> _shared = [];
    private readonly List<RouteUse> _unsaid = [];
    private readonly List<RouteKey> _raised = [];
    private bool _hasReviewed;
    private MonoMs _reviewedAt;

    /// <summary>Appends the routes whose share has grown since the last call.</summary>
    public void TakeRaised(List<RouteKey> routes)
    {
        _raised.MoveTo(routes);
    }

    private void Permit(RouteUse use)
    {
        use.HasShare = true;
        use.Said = new PermitDemand(use.Key, 0, 0, 0, 0);
        _shared.Add(use);
    }

    private void OnRefused(Route route, RouteUse use, MonoMs now)
    {
        if (use.RefusedAt is null)
        {
            use.StarvedAt = now;
        }

        use.LacksSlots = !HasSlot(route, use, now);
        use.LacksRate |= !HasWriteSlotSoon(route, use, now);
        AskForMore(route, use, now);
    }

    private void AskForMore(Route route, RouteUse use, MonoMs now)
    {
        use.RefusedAt = now;
        if (!route.IsLimited)
        {
            return;
        }

        var demand = DemandOf(route, use);
        var isMore = demand.WantedSlots > use.Said.WantedSlots || demand.WantedRate > use.Said.WantedRate;
        if (isMore || HasNoShare(route, use, now))
        {
            Say(use);
            _isUrgent = true;
        }
    }

    /// <summary>Reports each send of a small rate: the granter takes such rates from the least recent user.</summary>
    private void OnSmallRate(Route route, RouteUse use)
    {
        if (route.RatePerSecond < SmallLimit)
        {
            Say(use);
        }
    }

    private void Say(RouteUse use)
    {
        use.SaidIn = 0;
        if (!use.IsUnsaid)
        {
            use.IsUnsaid = true;
            _unsaid.Add(use);
        }
    }

    /// <summary>Releases unused units and reports it at once, because another node may be waiting for them.</summary>
    private void GiveBack(RouteUse use)
    {
        if (use.Shrink())
        {
            Say(use);
            _isUrgent = true;
        }
    }

    /// <summary>Reviews all routes with a share, at most once per regular request interval.</summary>
    private void Review(MonoMs now)
    {
        if (_hasReviewed && now - _reviewedAt < PermitTiming.RequestEveryMs)
        {
            return;
        }

        _hasReviewed = true;
        _reviewedAt = now;
        ReviewLeases(now);
        for (var i = _shared.Count - 1; i >= 0; i--)
        {
            var use = _shared[i];
            use.Roll(now);
            if (now - use.RefusedAt >= PermitTiming.RequestEveryMs)
            {
                use.RefusedAt = null;
            }

            if (IsIdle(use, now))
            {
                use.SetShare(0, 0);
            }

            if (IsForgettable(use, now))
            {
                Forget(use, i);
            }
            else if (IsNews(DemandOf(use, now), use.Said))
            {
                Say(use);
            }
        }
    }

    /// <summary>Ignores small changes of the wanted share: each report makes the granter plan again.</summary>
    private static bool IsNews(in PermitDemand demand, in PermitDemand said) =>
        demand.HeldSlots != said.HeldSlots || demand.HeldRate != said.HeldRate
        || IsOther(demand.WantedSlots, said.WantedSlots) || IsOther(demand.WantedRate, said.WantedRate);

    private static bool IsOther(int wanted, int said) =>
        wanted > said + (said / 4) || wanted < said / 2 || (wanted == 0 && said > 0);

    private bool IsForgettable(RouteUse use, MonoMs now)
    {
        var isHeld = use.InUse > 0 || use.HeldSlots > 0 || use.HeldRate > 0;
        return !isHeld && !use.IsUnsaid && now - use.TouchedAt >= _options.ForgetMs;
    }

    private void Forget(RouteUse use, int place)
    {
        _shared[place] = _shared[^1];
        _shared.RemoveAt(_shared.Count - 1);
        _uses.Remove(use.Key);
    }

    private PermitDemand[] TakeDemands(MonoMs now)
    {
        var demands = new PermitDemand[Math.Min(_unsaid.Count, PermitRequest.RoutesMax)];
        for (var i = 0; i < demands.Length; i++)
        {
            var use = _unsaid[i];
            use.Said = DemandOf(use, now);
            use.SaidIn = _sequence;
            demands[i] = use.Said with { SendAgesMs = use.Sends.AgesMs(now), SendCount = use.Sends.CountAtMost(now) };
        }

        return demands;
    }

    /// <summary>Marks the demands up to this request as received, because the granter has responded to it.</summary>
    private void OnHeard(long sequence)
    {
        foreach (var use in _unsaid)
        {
            use.IsUnsaid = use.SaidIn == 0 || use.SaidIn > sequence;
        }

        _unsaid.RemoveAll(static use => !use.IsUnsaid);
    }

    private PermitDemand DemandOf(RouteUse use, MonoMs now)
    {
        if (!IsIdle(use, now) && _routes.TryGet(use.Key, out var route) && route.IsLimited)
        {
            return DemandOf(route, use);
        }

        return new PermitDemand(use.Key, use.HeldSlots, use.HeldRate, 0, 0);
    }

    private PermitDemand DemandOf(Route route, RouteUse use)
    {
        if (_isClosed)
        {
            return new PermitDemand(route.Key, use.HeldSlots, use.HeldRate, use.HeldSlots, use.HeldRate);
        }

        var isWaiting = use.RefusedAt is not null;
        var slots = isWaiting && use.LacksSlots
            ? More(use.PeakInUse, use.Slots, route.Concurrency)
            : Enough(use.PeakInUse, use.InUse, route.Concurrency);
        var rate = isWaiting && use.LacksRate
            ? MoreRate(use, route.RatePerSecond)
            : Enough(use.PeakRate, use.Unwritten, route.RatePerSecond);
        return new PermitDemand(route.Key, use.HeldSlots, use.HeldRate, slots, rate);
    }

    /// <summary>A holder with waiting jobs asks for twice its share, and for at least an eighth of the limit.</summary>
    private static int More(int used, int share, int limit) =>
        (int)Math.Min(Math.Max(Math.Max(used, share) * 2L, limit / 8) + 1, limit);

    /// <summary>For a small rate, a holder asks only for a unit for each waiting job, and for a quarter more than it
    /// has, because a lane shows only its next jobs. If each node asked for twice its share, most of the rate would lie
    /// unused on nodes that had a single job.</summary>
    private static int MoreRate(RouteUse use, int limit) => limit < SmallLimit
        ? Math.Min((Math.Max(use.PeakRate, use.Rate) * 5 / 4) + use.WaitingCount, limit)
        : More(use.PeakRate, use.Rate, limit);

    /// <summary>A holder without waiting jobs asks for its peak use plus a reserve. For a small limit it asks only for
    /// its current use, and keeps the rest until another node needs it.</summary>
    private static int Enough(int used, int inUse, int limit) =>
        Math.Min(limit < SmallLimit ? inUse : used + (used / 4) + (limit / SmallLimit), limit);

    private static bool IsIdle(RouteUse use, MonoMs now) => use.InUse == 0 && now - use.TouchedAt >= IdleMs;
}
