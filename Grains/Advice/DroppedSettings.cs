using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Interfaces;
using Route = TimeMachine.Grains.Interfaces.Route;
using RouteFields = TimeMachine.Grains.Interfaces.RouteFields;
using RouteHeader = TimeMachine.Core.Catalog.RouteHeader;

namespace TimeMachine.Grains.Advice;

/// <summary>The warnings about changes that drop a part of a setting without naming it. A PUT drops each field that it
/// lacks. Any change replaces an object or a list as a whole.</summary>
/// <remarks>Fields are found by reflection, so a new one is covered. Each method returns null if nothing is dropped.
/// </remarks>
internal static class DroppedSettings
{
    private const int NamesMax = 20;
    private const string AddClosed = ", or use 'tm route update --add-closed'";

    private static readonly ScheduleSpec BlankSchedule = new() { Id = "", Route = "", Timing = new() };

    /// <summary>The properties whose names in REST differ by more than their case.</summary>
    private static readonly Dictionary<string, string> RestNames = new()
    {
        [nameof(RouteSpec.RatePerSecond)] = "rate_per_s",
        [nameof(RouteSpec.PrefersNew)] = "prefer_new",
        [nameof(RouteSpec.KeepsResponses)] = "keep_responses",
        [nameof(RouteSpec.KeepsDelivered)] = "keep_delivered",
        [nameof(ScheduleSpec.PausesWithRoute)] = "pause_with_route",
        [nameof(ScheduleSpec.ReplacesRetries)] = "replace_retries",
        [nameof(ScheduleTiming.AnchorMs)] = "anchor_at",
        [nameof(ScheduleTiming.StartMs)] = "start_at",
        [nameof(ScheduleTiming.EndMs)] = "end_at",
    };

    /// <summary>Returns whether a PUT may be meant as a change of some fields. A caller that names a version has read
    /// the others.</summary>
    public static bool IsBlind(RequestOptions? options) => options is null or { IfVersion: null, IfAbsent: false };

    /// <summary>Names the fields of a route that a PUT has reset, except its hours.</summary>
    /// <param name="old">The route before the PUT.</param>
    /// <param name="given">The PUT.</param>
    /// <param name="fields">The fields that the PUT sets.</param>
    public static string? OfPut(Route old, RouteSpec given, RouteFields fields)
    {
        var next = RouteDefaults.Apply(old.Database, given);
        var reset = typeof(RouteSpec).GetProperties().Where(property => property.GetValue(given) is null
            && Enum.TryParse<RouteFields>(property.Name, out var field) && fields.HasFlag(field)
            && field != RouteFields.Hours && typeof(Route).GetProperty(property.Name) is { } shown
            && !Equals(shown.GetValue(old), shown.GetValue(next)));
        return OfReset(reset, "route", "use PATCH or 'tm route update'");
    }

    /// <summary>Names the fields of a schedule that a PUT has reset. Those of another kind of timing do not count.
    /// </summary>
    public static string? OfPut(ScheduleSpec old, ScheduleSpec next)
    {
        var ofTiming = FindReset(old.Timing, next.Timing, BlankSchedule.Timing).Where(property => property.Name switch
        {
            nameof(ScheduleTiming.Dialect) => next.Timing.Cron is not null,
            nameof(ScheduleTiming.AnchorMs) => next.Timing.EveryMs is not null,
            nameof(ScheduleTiming.Cron) or nameof(ScheduleTiming.EveryMs) or nameof(ScheduleTiming.Dates) => false,
            nameof(ScheduleTiming.Interval) or nameof(ScheduleTiming.Unit) => false,
            var name => name != nameof(ScheduleTiming.AnchorLocal),
        });
        var others = FindReset(old with { Meta = default }, next, BlankSchedule);
        return OfReset(ofTiming.Concat(others), "schedule", "use PATCH or 'tm schedule update'");
    }

    /// <summary>Names the limits of a database that a PUT has reset.</summary>
    public static string? OfPut(DatabaseSpec old, DatabaseSpec next) => OfReset(
        FindReset(old, next, new DatabaseSpec { Name = "" }), "set of limits", "use 'tm database set'");

    /// <summary>Names the parts that new hours lack. A PATCH that removes the hours has named them.</summary>
    public static string? OfParts(WeeklyHours? old, WeeklyHours? next, bool isPut, UnixMs now)
    {
        if (old is null || next is null)
        {
            return old is not null && isPut
                ? "This request has removed the route's hours, so its jobs are now sent at any time. A PUT replaces "
                    + "the whole route. To change other fields and keep the hours, use PATCH or 'tm route update'."
                : null;
        }

        var ofZone = old.Zone != UtcOnly.Id && next.Zone == UtcOnly.Id
            ? $"The hours are now in UTC instead of {old.Zone}. hours is replaced as a whole, so send time_zone too."
            : null;
        var dates = old.ClosedDays.Except(next.ClosedDays).Select(static day => LocalMs.StartOf(day).ToString());
        return TimingWarnings.Join(
            ofZone,
            OfList("These ranges are no longer open", "open", HoursWarnings.FindClosedRanges(old, next)),
            OfList("These dates are no longer closed", "closed_dates", NotOver(dates.Select(DateOf), now), AddClosed));
    }

    /// <summary>Names the headers that a new list lacks. An empty list is meant to remove all.</summary>
    public static string? OfParts(IReadOnlyList<RouteHeader> old, IReadOnlyList<RouteHeader> next)
    {
        var names = old.Select(static header => header.Name)
            .Except(next.Select(static header => header.Name), StringComparer.OrdinalIgnoreCase);
        return next is [] ? null : OfList("These headers are no longer sent", "headers", names);
    }

    /// <summary>Names the items that the new lists of a schedule lack. An empty list is meant to remove all.</summary>
    public static string? OfParts(ScheduleSpec old, ScheduleSpec next, UnixMs now)
    {
        var excluded = next.Timing.ExcludeDates is [] ? [] : old.Timing.ExcludeDates.Except(next.Timing.ExcludeDates);
        var isMoved = old.Timing.Dates is [_] && next.Timing.Dates is [_];
        var dates = next.Timing.Dates is [] || isMoved ? [] : old.Timing.Dates.Except(next.Timing.Dates);
        var tags = next.Tags is { Count: > 0 } kept ? old.Tags?.Keys.Except(kept.Keys) : null;
        return TimingWarnings.Join(
            OfList("These dates are no longer excluded", "exclude_dates", NotOver(excluded, now)),
            OfList("The schedule no longer runs at these dates", "dates", NotOver(dates, now)),
            OfList("These tags are removed", "tags", tags ?? []),
            old.Alert is { OnRecovery: true } && next.Alert is { OnRecovery: false }
                ? "The alert no longer reports a recovery. alert is replaced as a whole, so send on_recovery too."
                : null);
    }

    /// <summary>Names the networks that a new list lacks. An empty list is meant to remove all.</summary>
    public static string? OfParts(DatabaseSpec old, DatabaseSpec next) =>
        old.AllowNetworks is { } allowed && next.AllowNetworks is [_, ..] kept
            ? OfList("These networks are no longer allowed", "allow_networks", allowed.Except(kept))
            : null;

    private static IEnumerable<PropertyInfo> FindReset<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] T>(
        T old, T next, T blank) => typeof(T).GetProperties()
        .Where(property => !IsSame(property.GetValue(old), property.GetValue(blank)))
        .Where(property => IsSame(property.GetValue(next), property.GetValue(blank)));

    private static bool IsSame(object? value, object? initial) =>
        Equals(value, initial) || (value is ICollection { Count: 0 } && initial is ICollection { Count: 0 });

    private static string? OfReset(IEnumerable<PropertyInfo> reset, string subject, string remedy)
    {
        var names = reset.Select(static property => RestNames.GetValueOrDefault(property.Name)
            ?? JsonNamingPolicy.SnakeCaseLower.ConvertName(property.Name)).ToList();
        return names is []
            ? null
            : $"This request has reset these fields to their defaults: {string.Join(", ", names)}. A PUT replaces the "
                + $"whole {subject}. To change some fields and keep the others, {remedy}.";
    }

    private static string? OfList(string loss, string field, IEnumerable<string> items, string otherWay = "")
    {
        var names = items.ToList();
        var rest = names.Count > NamesMax ? $", and {names.Count - NamesMax} more" : "";
        return names is []
            ? null
            : $"{loss}: {string.Join(", ", names.Take(NamesMax))}{rest}. {field} replaces the whole list. "
                + $"To add to it, send the others too{otherWay}.";
    }

    private static string DateOf(string localTime) => localTime.Split('T')[0];

    /// <summary>Leaves out the ISO dates that are over in every zone.</summary>
    private static IEnumerable<string> NotOver(IEnumerable<string> dates, UnixMs now)
    {
        var yesterday = DateOf(LocalMs.StartOf(new LocalMs(now.Value).Day - 1).ToString());
        return dates.Where(date => string.CompareOrdinal(date, yesterday) >= 0);
    }
}
