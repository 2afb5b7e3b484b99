using System.Globalization;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Advice;

/// <summary>The warnings about requests that a paused or closed route makes useless: those that mean "now", and those
/// whose job expires first. A job that only waits for the opening needs none, because that is what hours are for.
/// </summary>
/// <remarks>Each method returns null if the route is no obstacle, or is unknown.</remarks>
internal sealed class StoppedRoutes(RouteTable? routes, UnixMs now)
{
    /// <summary>Nobody knows when a pause ends. So it is a risk only for a job that expires this soon, in ms.</summary>
    private const long PauseMs = LocalMs.MsPerDay;

    private const int RoutesPerPage = 32;

    /// <summary>A search for stopped routes looks at no more than this many routes.</summary>
    private const int RoutesMax = 256;

    /// <summary>Sorts before all ids. It is a control character, so it is not a valid id itself.</summary>
    private const string FirstId = "\u0001";

    /// <summary>Returns the warning about a request that makes a job due now.</summary>
    /// <param name="route">The job's route.</param>
    /// <param name="expireAfterMs">How long from now the job expires; 0 for never.</param>
    public string? OfJobDueNow(RouteKey route, long expireAfterMs = 0) =>
        OfExpiry(route, now, expireAfterMs) ?? Explain(route, "The job's route", "the job waits");

    /// <summary>Returns the warning about a request that makes many jobs due now.</summary>
    /// <inheritdoc cref="OfJobDueNow" path="/param"/>
    public string? OfJobsDueNow(RouteKey route, long expireAfterMs = 0) =>
        ExpiresClosed(route, now, expireAfterMs)
            ? "The jobs will expire before their route opens. Change expire_after_ms, or the route's hours."
            : Explain(route, $"The route {route.Id}", "its jobs wait");

    /// <summary>Returns the warning about the resumption of a route.</summary>
    public string? OfResumedRoute(RouteKey route) =>
        Find(route) is { } found && OpeningAfter(found, now) is { } opening
            ? $"The route is closed, so its jobs still wait until {TextOf(opening)}."
            : null;

    /// <summary>Returns the warning about the resumption of a schedule.</summary>
    public string? OfResumedSchedule(RouteKey route) =>
        Find(route) is { IsPaused: true } ? Explain(route, "The schedule's route", "its jobs wait") : null;

    /// <summary>Returns the warning about a job that expires before its route can send it.</summary>
    public string? OfExpiry(RouteKey route, UnixMs triggerTime, long expireAfterMs)
    {
        if (ExpiresClosed(route, triggerTime, expireAfterMs))
        {
            return "The job will expire before its route opens. Change its time, expire_after_ms, or the route's "
                + "hours.";
        }

        return ExpiresPaused(route, triggerTime, expireAfterMs)
            ? "The job's route is paused, so the job will expire unless the route is resumed in time."
            : null;
    }

    /// <summary>Returns the warning about a schedule whose jobs expire before its route can send them.</summary>
    public string? OfExpiry(ScheduleView view, ITimeZones zones)
    {
        var definition = view.Row.Definition;
        if (definition.Content.ExpireAfterMs == 0
            || view.Row.CountLeft == 0
            || Find(definition.Content.Route) is not { } route
            || Timeline.Of(definition.Timetable, zones, view.Row.CreatedAt) is not { } timeline)
        {
            return null;
        }

        if (routes!.OpeningTimesOf(route) is { IsZoneKnown: true } hours && DoAllExpire(timeline, hours, view))
        {
            return "All jobs of this schedule will expire before their route opens. Change its times, expire_after_ms, "
                + "or the route's hours.";
        }

        return route.IsPaused && DoesNextExpirePaused(timeline, view)
            ? "The schedule's route is paused, so its next job will expire unless the route is resumed in time."
            : null;
    }

    /// <summary>Lists the routes of a database that are paused or have hours.</summary>
    /// <returns>The routes, and whether all routes were looked at.</returns>
    public (List<RouteKey> Found, bool IsComplete) ListStoppable(string database)
    {
        var found = new List<RouteKey>();
        var from = RouteKey.Of(database, FirstId);
        for (var count = 0; routes is not null && count < RoutesMax; count += RoutesPerPage)
        {
            var page = routes.ListFrom(from, RoutesPerPage + 1);
            found.AddRange(page.Take(RoutesPerPage)
                .Where(route => (route.IsPaused || route.HasHours) && route.Key.Database == database)
                .Select(static route => route.Key));
            if (page.Count <= RoutesPerPage || page[^1].Key.Database != database)
            {
                return (found, true);
            }

            from = page[^1].Key;
        }

        return (found, routes is null);
    }

    private static string TextOf(UnixMs time) => DateTimeOffset.FromUnixTimeMilliseconds(time.Value)
        .ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);

    private Route? Find(RouteKey key) => routes is not null && routes.TryGet(key, out var route) ? route : null;

    private string? Explain(RouteKey key, string subject, string wait) => Find(key) switch
    {
        { IsPaused: true } route when OpeningAfter(route, now) is { } end =>
            $"{subject} is paused and closed, so {wait} until the route is resumed and open. "
            + $"The next opening is at {TextOf(end)}.",
        { IsPaused: true } => $"{subject} is paused, so {wait} until the route is resumed.",
        { } route when OpeningAfter(route, now) is { } end => $"{subject} is closed, so {wait} until {TextOf(end)}.",
        _ => null,
    };

    private bool ExpiresClosed(RouteKey key, UnixMs triggerTime, long expireAfterMs) =>
        expireAfterMs > 0
        && Find(key) is { } route
        && OpeningAfter(route, UnixMs.Max(triggerTime, now)) is { } opening
        && opening >= triggerTime + expireAfterMs;

    private bool ExpiresPaused(RouteKey key, UnixMs triggerTime, long expireAfterMs) =>
        expireAfterMs > 0 && triggerTime + expireAfterMs - now <= PauseMs && Find(key) is { IsPaused: true };

    /// <summary>A schedule that is paused, or pauses with its route, creates no job that could expire.</summary>
    private bool DoesNextExpirePaused(Timeline timeline, ScheduleView view) =>
        view.Row is { State: ScheduleState.Active, Definition: { PausesWithRoute: false } definition }
        && timeline.Next(new TimetableCursor(now)) is { } next
        && ExpiresPaused(
            definition.Content.Route, next.Time + definition.DelayMsOf(view.Key), definition.Content.ExpireAfterMs);

    /// <returns>Null if the route is open at that time.</returns>
    private UnixMs? OpeningAfter(Route route, UnixMs time)
    {
        // An open period can be long, so finding its ends would slow down each write.
        var hours = time.Value <= Timetable.TimeMsMax ? routes!.OpeningTimesOf(route) : null;
        return hours?.ClosedMsBetween(time, time + 1) > 0 ? hours.At(time).End : null;
    }

    /// <summary>Looks at one time in each closed period, and then skips the times that expire like it.</summary>
    private bool DoAllExpire(Timeline timeline, OpeningTimes hours, ScheduleView view)
    {
        // More than the number of closed periods in a week.
        const int ClosedPeriodsMax = 250;
        var delayMs = view.Row.Definition.DelayMsOf(view.Key);
        var expireAfterMs = view.Row.Definition.Content.ExpireAfterMs;
        var after = now;
        for (var count = 0; count < ClosedPeriodsMax; count++)
        {
            if (timeline.Next(new TimetableCursor(after)) is not { } next)
            {
                return count > 0;
            }

            var due = next.Time + delayMs;
            var period = hours.At(due);
            if (period.IsOpen || period.End < due + expireAfterMs)
            {
                return false;
            }

            after = period.End - expireAfterMs - delayMs;
        }

        return true;
    }
}
