using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Permits;

/// <content>The slots of running jobs on pull routes. A lease outlives the leader that granted it, so a node can have
/// more of them than its share. It then reports them as held, and the granter gives those slots to no other node.
/// </content>
public sealed partial class RouteGate
{
    /// <summary>Takes a slot for a lease, even if the share has none.</summary>
    public void AddLease(RouteKey route, MonoMs now)
    {
        var use = UseOf(route);
        use.InUse++;
        use.LeaseCount++;
        HoldLeases(use, now);
    }

    public void RemoveLease(RouteKey route, MonoMs now)
    {
        _uses[route].LeaseCount--;
        Unreserve(route, now, written: true);
    }

    /// <summary>A route may get its limit, or become known to this node, after its leases have begun.</summary>
    private void ReviewLeases(MonoMs now)
    {
        foreach (var use in _uses.Values)
        {
            HoldLeases(use, now);
        }
    }

    private void HoldLeases(RouteUse use, MonoMs now)
    {
        if (use.LeaseCount <= use.HeldSlots || !_routes.TryGet(use.Key, out var route) || route.Concurrency == 0)
        {
            return;
        }

        Touch(route, now);
        use.HoldLeases();
        Say(use);
        _isUrgent = true;
    }
}
