using System.Collections.Immutable;
using System.Globalization;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates schedules. The node also checks the cron expression and the time zone.</summary>
public static class ScheduleRules
{
    /// <summary>The most units of a calendar interval.</summary>
    public const int IntervalMax = 1_000;

    /// <summary>The reason for which a new schedule is refused if all of its times have passed.</summary>
    public const string NoFutureTime = "must leave the schedule a time in the future";

    /// <summary>The start of the year 2400, in ms since 1970.</summary>
    private const long TimeMsMax = 13_569_465_600_000;

    private const string LocalTime = "a local time without an offset, like 2027-01-05T09:00";
    private const int TextCharsMax = 1_024;
    private static readonly string[] TimeForms = ["yyyy-MM-dd'T'HH:mm", "yyyy-MM-dd'T'HH:mm:ss"];
    private static readonly string[] DateForms = ["yyyy-MM-dd"];

    /// <summary>Returns the error if a schedule is invalid; otherwise null.</summary>
    public static ErrorReply? Check(ScheduleSpec? schedule) => schedule is null
        ? InvalidField.Because("schedule", "is required")
        : CheckId(schedule.Id)
            ?? Check(schedule.Timing)
            ?? NameRules.Check("route", schedule.Route)
            ?? MetaRules.Check(schedule.Meta.Span)
            ?? JobRules.CheckMode(schedule.Mode)
            ?? JobRules.CheckExpiry(schedule.ExpireAfterMs)
            ?? TagRules.Check(schedule.Tags)
            ?? FlowRules.CheckOfSchedule(schedule.Lane, schedule.Id)
            ?? CheckPolicies(schedule)
            ?? CheckAlert(schedule.Alert);

    /// <summary>Returns the error if a schedule's id is invalid; otherwise null.</summary>
    public static ErrorReply? CheckId(string? id)
    {
        var limit = string.Create(CultureInfo.InvariantCulture, $"1 to {Limits.ScheduleIdCodePointsMax} code points");
        if (id?.EnumerateRunes().Count() is 0 or > Limits.ScheduleIdCodePointsMax)
        {
            return InvalidField.Because("id", $"must be {limit} long", limit);
        }

        return NameRules.Check("id", id)
            ?? (id.AsSpan().ContainsAny('{', '}') ? InvalidField.Because("id", "must not contain braces") : null);
    }

    /// <summary>Returns the error if a timing is invalid; otherwise null.</summary>
    public static ErrorReply? Check(ScheduleTiming? timing) => timing is null
        ? InvalidField.Because("timing", "is required")
        : CheckKind(timing)
            ?? CheckOptionsOfKind(timing)
            ?? CheckRange("interval", timing.Interval, 1, IntervalMax)
            ?? CheckText("cron", timing.Cron ?? "")
            ?? CheckText("time_zone", timing.TimeZone)
            ?? CheckRange("every_ms", timing.EveryMs, Limits.EveryMsMin, Limits.HorizonMs)
            ?? CheckTime("anchor_at", timing.AnchorMs)
            ?? CheckTime("start_at", timing.StartMs)
            ?? CheckTime("end_at", timing.EndMs)
            ?? (timing.EndMs < timing.StartMs ? InvalidField.Because("end_at", "must not be before start_at") : null)
            ?? CheckRange("count", timing.Count, 1, int.MaxValue)
            ?? CheckDates("dates", timing.Dates, TimeForms, LocalTime)
            ?? CheckDates("exclude_dates", timing.ExcludeDates, DateForms, "a date like 2027-12-24");

    /// <summary>Returns the error if the range of a backfill is invalid; otherwise null.</summary>
    public static ErrorReply? Check(ScheduleRange? range) => range is null
        ? InvalidField.Because("range", "is required")
        : CheckTime("from", range.FromMs)
            ?? CheckTime("to", range.ToMs)
            ?? (range.ToMs < range.FromMs ? InvalidField.Because("to", "must not be before from") : null);

    /// <summary>Returns the error if the arguments of a preview are invalid; otherwise null.</summary>
    public static ErrorReply? CheckPreview(ScheduleTiming? timing, int limit, long? afterMs) =>
        Check(timing) ?? CheckRange("limit", limit, 1, Limits.PageItemsMax) ?? CheckTime("after", afterMs);

    /// <summary>Parses an entry of the dates or the excluded dates of a valid timing.</summary>
    public static DateTime ParseLocal(string text) => DateTime.ParseExact(
        text, [.. TimeForms, .. DateForms], CultureInfo.InvariantCulture, DateTimeStyles.None);

    private static ErrorReply? CheckKind(ScheduleTiming timing) =>
        (timing.Cron is not null, timing.EveryMs is not null, !timing.Dates.IsDefaultOrEmpty) switch
        {
            (false, false, false) => timing.Interval is not null
                ? null
                : InvalidField.Because("cron", "is required, or every_ms, interval or dates instead"),
            _ when timing.Interval is not null =>
                InvalidField.Because("interval", "must not be given together with cron, every_ms or dates"),
            (true, true, _) => InvalidField.Because("every_ms", "must not be given together with cron"),
            (true, _, true) or (_, true, true) =>
                InvalidField.Because("dates", "must not be given together with cron or every_ms"),
            _ => null,
        };

    private static ErrorReply? CheckOptionsOfKind(ScheduleTiming timing) => timing switch
    {
        { AnchorMs: not null, Interval: not null } =>
            InvalidField.Because("anchor_at", "needs every_ms. A calendar interval begins at anchor_local"),
        { AnchorMs: not null, EveryMs: null } => InvalidField.Because("anchor_at", "needs every_ms"),
        { Dialect: not null, Cron: null } => InvalidField.Because("dialect", "needs cron"),
        { Dialect: { } dialect } when !Enum.IsDefined(dialect) =>
            InvalidField.Because("dialect", "must be crontab, quartz, spring, hangfire or aws"),
        { Interval: null, Unit: not null } => InvalidField.Because("unit", "needs interval"),
        { Interval: null, AnchorLocal: not null } => InvalidField.Because("anchor_local", "needs interval"),
        { Interval: not null } when !Enum.IsDefined(timing.Unit ?? default) =>
            InvalidField.Because("unit", "must be days, weeks, months or years"),
        { Interval: not null } when !IsLocal(timing.AnchorLocal, TimeForms) => InvalidField.Because(
            "anchor_local", $"must be the first time of the interval: {LocalTime}, from 1974 to 2399"),
        _ => null,
    };

    private static bool IsLocal(string? text, string[] forms) =>
        DateTime.TryParseExact(text, forms, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
        && time.Year is >= 1974 and <= 2399;

    private static ErrorReply? CheckPolicies(ScheduleSpec schedule) =>
        !Enum.IsDefined(schedule.Missed) ? InvalidField.Because("missed", "must be latest, all or none")
        : !Enum.IsDefined(schedule.Overlap) ? InvalidField.Because("overlap", "must be allow, skip or wait")
        : CheckRange("missed_window_ms", schedule.MissedWindowMs, Limits.EveryMsMin, Limits.HorizonMs)
            ?? CheckRange("jitter_ms", schedule.JitterMs, 0, Limits.JitterMsMax)
            ?? CheckRange("keep_last", schedule.KeepLast, 1, Limits.KeepLastMax);

    private static ErrorReply? CheckAlert(ScheduleAlert? alert) => alert is null
        ? null
        : CheckRange("alert.after_ms", alert.AfterMs, Limits.AlertAfterMsMin, Limits.HorizonMs)
            ?? NameRules.Check("alert.route", alert.Route);

    private static ErrorReply? CheckText(string field, string? text) => text switch
    {
        null => InvalidField.Because(field, "is required"),
        { Length: > TextCharsMax } => InvalidField.Because(field, "must be at most 1,024 characters long", "1024"),
        _ when text.AsSpan().IndexOfAnyExceptInRange('\t', '~') is >= 0 and var at => InvalidField.Because(
            field, string.Create(CultureInfo.InvariantCulture, $"must be plain ASCII, but character {at + 1} is not")),
        _ => null,
    };

    private static ErrorReply? CheckRange(string field, long? value, long min, long max) =>
        value < min || value > max ? InvalidField.NotWithin(field, min, max) : null;

    private static ErrorReply? CheckTime(string field, long? ms) => JobRules.CheckUnit(field, ms)
        ?? (ms is <= 0 or >= TimeMsMax ? InvalidField.Because(field, "must be a time from 1974 to 2399") : null);

    private static ErrorReply? CheckDates(string field, ImmutableArray<string> texts, string[] forms, string expected)
    {
        if (texts.AsSpan().Length > Limits.ScheduleDatesMax)
        {
            return InvalidField.Because(field, "must have at most 1,000 entries", "1000");
        }

        var wrong = Array.FindIndex([.. texts.AsSpan()], (string text) => !IsLocal(text, forms));
        return wrong < 0 ? null : InvalidField.Because(field, string.Create(
            CultureInfo.InvariantCulture, $"is wrong at entry {wrong + 1}: it must be {expected}, from 1974 to 2399"));
    }
}
