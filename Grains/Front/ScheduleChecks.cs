using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Checks what a valid definition of a schedule needs from the cluster.</summary>
internal static class ScheduleChecks
{
    /// <summary>Returns whether <see cref="CheckMeaningAsync"/> can refuse a definition.</summary>
    public static bool MayBeUnclear(ScheduleDefinition wanted, LaneSpec? lane) =>
        LacksLimit(lane) || CronNotes.Of(wanted.Timetable)?.Readings is not null;

    /// <summary>Returns the refusal if a definition may not mean what its writer has meant. A part that is already
    /// stored stays valid.</summary>
    /// <param name="key">The schedule, which is also the key of its lane.</param>
    /// <param name="wanted">The new definition.</param>
    /// <param name="lane">Its lane, as the request has given it.</param>
    /// <param name="stored">The present definition, if any.</param>
    /// <param name="vnodes">Reads the lane.</param>
    public static async Task<ErrorReply?> CheckMeaningAsync(
        JobKey key, ScheduleDefinition wanted, LaneSpec? lane, ScheduleDefinition? stored, IVNodes vnodes)
    {
        var timetable = wanted.Timetable;
        if ((stored?.Timetable.Cron, stored?.Timetable.Dialect) != (timetable.Cron, timetable.Dialect)
            && CronNotes.Of(timetable)?.Readings is { } readings)
        {
            return InvalidField.Because("cron", $"has several readings, so choose one. {readings.TrimEnd('.')}");
        }

        return LacksLimit(lane) && stored?.Content.Lane != wanted.Content.Lane
            ? CheckLane(lane!, await vnodes.AskAsync(new GetLane { Key = key }), stored)
            : null;
    }

    /// <summary>Returns the refusal if the route of an alert does not exist.</summary>
    /// <remarks>This only catches mistakes. Like the route in <c>on_dead</c>, the route may be deleted at any time.
    /// So only a refusal waits for the proof that this node's routes are current.</remarks>
    public static async Task<ErrorReply?> CheckRouteAsync(
        AlertTerms? alert, RouteTable? known, ISystemGroup systemGroup)
    {
        if (alert is null || HasRoute(known, alert))
        {
            return null;
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return Replies.ErrorOf(ErrorCode.Unavailable);
        }

        if (HasRoute(routes, alert))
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

    private static bool HasRoute(RouteTable? routes, AlertTerms alert) =>
        routes is not null && routes.TryGet(alert.Route, out var route) && !route.IsDeleting;

    private static bool LacksLimit(LaneSpec? lane) => lane is { NamesConcurrency: false } or { NamesGap: false };

    /// <summary>Each job of a schedule sets both limits. The schedule may drop only those that it has set itself.
    /// </summary>
    private static ErrorReply? CheckLane(LaneSpec given, JobAnswer read, ScheduleDefinition? stored) => read.Body switch
    {
        LaneView { IsFixed: false, Terms: var terms }
            when terms != stored?.Content.Lane && KeptLimits.WouldDrop(given, terms) => InvalidField.Because(
                terms.GapMs > 0 ? "lane.gap_ms" : "lane.concurrency",
                $"is required, because the lane has the value {(terms.GapMs > 0 ? terms.GapMs : terms.Concurrency)}, "
                    + "and each job of a schedule sets both limits"),
        _ => Replies.ErrorOf(read),
    };
}
