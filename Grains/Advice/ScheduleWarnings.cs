using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Advice;

/// <summary>Finds the ways in which a valid schedule does not fit its routes.</summary>
internal static class ScheduleWarnings
{
    /// <summary>Returns a few sentences for each problem; null if there is none, or the routes are unknown.</summary>
    public static string? Of(ScheduleView view, RouteTable? routes, ITimeZones zones, UnixMs now) => routes is null
        ? null
        : TimingWarnings.Join(
            OfAlert(view.Row.Definition, routes), new StoppedRoutes(routes, now).OfExpiry(view, zones));

    /// <summary>Shows that the route of an active schedule is deleted or paused. The schedule's row records that only
    /// at its next trigger time, if at all.</summary>
    public static Schedule WithRoute(Schedule schedule, ScheduleRow row, RouteTable? routes)
    {
        if (routes is null || schedule.State != ScheduleStatus.Active)
        {
            return schedule;
        }

        if (CutOffSchedules.IsRouteDeleted(routes, row))
        {
            const string Remedy = "The schedule's route was deleted, so it skips all its times. Create the route, and "
                + "save the schedule again.";
            var warning = TimingWarnings.Join(Remedy, schedule.Warning);
            return schedule with { WaitingFor = "route_deleted", Next = [], Warning = warning };
        }

        var isPaused = routes.TryGet(row.Definition.Content.Route, out var route) && route.IsPaused;
        return isPaused && schedule.WaitingFor != "clock" ? schedule with { WaitingFor = "route" } : schedule;
    }

    private static string? OfAlert(ScheduleDefinition definition, RouteTable routes) => definition.Alert switch
    {
        null => null,
        var alert when alert.Route == definition.Content.Route =>
            "alert.route is the schedule's own route, so its alerts fail or wait whenever its jobs do. "
            + "Use another route.",
        var alert when !routes.TryGet(alert.Route, out _) =>
            "The route in alert.route does not exist. Its alerts become dead until you create it.",
        _ => null,
    };
}
