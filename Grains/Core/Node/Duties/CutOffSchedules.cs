using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Node;

/// <summary>Counts the schedules of a vnode whose route was deleted, while its leader scans them.</summary>
/// <remarks>Such a schedule skips all its times until it is saved again, and the next one may be months away.</remarks>
public sealed class CutOffSchedules
{
    /// <summary>The schedules of this collection only store the records of applications, and never run.</summary>
    private const string Records = "timemachine-declarations";

    private readonly JobStateMachine _vnode;
    private readonly RouteTable _routes;
    private Pass _open;
    private Pass _last;

    internal CutOffSchedules(JobStateMachine vnode, RouteTable routes)
    {
        (_vnode, _routes) = (vnode, routes);
        vnode.Schedules.IsWatched = row => IsRouteDeleted(routes, row);
    }

    /// <summary>The number of active schedules whose route was deleted, as the last pass counted them.</summary>
    internal long Count => _last.ActiveCount;

    /// <summary>Whether one of them may have changed since that pass began.</summary>
    internal bool IsOld => _last.HasAny && _last.EditCount != _vnode.Schedules.EditCount;

    /// <summary>Returns whether a route table proves that a schedule's route was deleted. A newer route with the same
    /// name is a different route.</summary>
    public static bool IsRouteDeleted(RouteTable routes, ScheduleRow row) =>
        routes.Revision >= row.RouteRevision
        && (!routes.TryGet(row.Definition.Content.Route, out var route) || route.Created > row.RouteRevision);

    internal void BeginPass() => _open = new Pass(_vnode.Schedules.EditCount, HasAny: false, ActiveCount: 0);

    internal void Visit(ScheduleView view)
    {
        if (IsRouteDeleted(_routes, view.Row) && view.Key.Collection != Records)
        {
            var isActive = view.Row.State == ScheduleState.Active && view.Row.Next != default;
            _open = _open with { HasAny = true, ActiveCount = _open.ActiveCount + (isActive ? 1 : 0) };
        }
    }

    internal void EndPass() => _last = _open;

    private readonly record struct Pass(long EditCount, bool HasAny, long ActiveCount);
}
