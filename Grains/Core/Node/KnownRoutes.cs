using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>What this node knows of the routes: whether one takes new work, and its share of their limits.</summary>
internal sealed class KnownRoutes(RouteTable routes, RouteGate gate, TriggerEngine trigger, ReplicaSet replicas)
{
    private readonly List<RouteKey> _raised = [];

    /// <summary>Checks that this node knows the route. A create carries the revision of the node's route table, and the
    /// vnode refuses revisions below its floor or the route's fence.</summary>
    public ErrorCode RefusalFor(GroupId group, RouteKey key)
    {
        var fences = (replicas.Find(group)?.Machine as JobStateMachine)?.Fences;
        if (routes.Revision < fences?.Floor)
        {
            return ErrorCode.Unavailable;
        }

        if (!routes.TryGet(key, out var route))
        {
            return ErrorCode.RouteNotFound;
        }

        var isFenced = fences?.Check(key, routes.Revision) is not null;
        return route.IsDeleting || isFenced ? ErrorCode.RouteDeleted : ErrorCode.None;
    }

    /// <summary>Handles the response of the system group's leader, and wakes the routes whose shares grew.</summary>
    public void TakeResponse(PermitResponse response, MonoMs now)
    {
        gate.OnResponse(response, now);
        _raised.Clear();
        gate.TakeRaised(_raised);
        foreach (var route in _raised)
        {
            trigger.OnRouteChanged(route, now);
        }
    }
}
