using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Advice;

/// <summary>Finds the ways in which a valid schedule does not fit its routes.</summary>
internal static class ScheduleWarnings
{
    /// <summary>Returns a few sentences for each problem; null if there is none, or the routes are unknown.</summary>
    public static string? Of(ScheduleView view, RouteTable? routes, ITimeZones zones, UnixMs now) => routes is null
        ? null
        : TimingWarnings.Join(
            OfAlert(view.Row.Definition, routes), new StoppedRoutes(routes, now).OfExpiry(view, zones));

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
