using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Checks what a valid definition of a schedule needs from the cluster.</summary>
internal static class ScheduleChecks
{
    /// <summary>Returns the refusal if some node could not read a definition.</summary>
    public static ErrorReply? CheckLevel(ScheduleDefinition wanted, FeatureLevel level)
    {
        var fields = wanted switch
        {
            { ReplacesRetries: true } => "replace_retries",
            { Content.Lane.IsSet: true, Alert: null } => "a lane",
            { Alert: null } => "dialect, interval, tags and pause_with_route",
            { Alert.OnRecovery: true } => "alert.on_recovery",
            _ => "an alert",
        };
        var needed = wanted.LevelNeeded;
        return level >= needed ? null : Replies.NeedsLevel($"A schedule can have {fields}", needed);
    }

    /// <summary>Returns the refusal if the route of an alert does not exist.</summary>
    /// <remarks>This only catches mistakes. Like the route in <c>on_dead</c>, the route may be deleted at any time.
    /// </remarks>
    public static async Task<ErrorReply?> CheckRouteAsync(AlertTerms? alert, ISystemGroup systemGroup)
    {
        if (alert is null)
        {
            return null;
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return Replies.ErrorOf(ErrorCode.Unavailable);
        }

        if (routes.TryGet(alert.Route, out var route) && !route.IsDeleting)
        {
            return null;
        }

        var error = Replies.NoRoute(alert.Route.Database, alert.Route.Id);
        return error with
        {
            Message = "alert.route: " + error.Message,
            Details = error.Details.Add("field", "alert.route"),
        };
    }
}
