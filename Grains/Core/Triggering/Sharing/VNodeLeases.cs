namespace TimeMachine.Core.Triggering;

/// <summary>Limits the leases in each vnode. A vnode stores a limited number of claims, so the workers of one route
/// could otherwise stop all its other jobs.</summary>
/// <param name="leasesMax">The limit for one vnode. Claims that are on their way to a worker count too.</param>
/// <param name="onRoom">Called for a route when a vnode has room for it again.</param>
internal sealed class VNodeLeases(int leasesMax, Action<RouteQueue> onRoom)
{
    /// <summary>A route resumes when it has room for this part of the limit, so that a read of its backlog pays.
    /// </summary>
    private const int ResumePart = 64;

    private readonly Dictionary<GroupId, (LeaseBudget Budget, List<RouteQueue> Waiting)> _vnodes = [];

    /// <summary>Returns whether a route may claim a job of a vnode. If not, the vnode is in the route's
    /// <see cref="RouteQueue.FullVNodes"/> until leases end.</summary>
    public bool TryEnter(GroupId group, RouteQueue route)
    {
        var (budget, waiting) = Of(group);
        if (!budget.HasRoom(route, leasesMax) && route.FullVNodes.Add(group))
        {
            waiting.Add(route);
        }

        return !route.FullVNodes.Contains(group);
    }

    public void Add(GroupId group, RouteQueue route, int change)
    {
        var (budget, waiting) = Of(group);
        budget.Add(route, change);
        for (var i = waiting.Count - 1; change < 0 && i >= 0; i--)
        {
            var next = waiting[i];
            if (budget.HasRoom(next, leasesMax - (leasesMax / ResumePart)))
            {
                waiting.RemoveAt(i);
                next.FullVNodes.Remove(group);
                onRoom(next);
            }
        }
    }

    private (LeaseBudget Budget, List<RouteQueue> Waiting) Of(GroupId group)
    {
        if (!_vnodes.TryGetValue(group, out var vnode))
        {
            vnode = (new LeaseBudget(), []);
            _vnodes.Add(group, vnode);
        }

        return vnode;
    }
}
