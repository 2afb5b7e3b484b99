using System.Collections.Immutable;
using System.Globalization;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Zones;

namespace TimeMachine.Grains.Front;

/// <summary>Converts timings between the contract and the core.</summary>
internal static class TimingForms
{
    /// <summary>Checks the cron expression and the zone of a timing that <see cref="ScheduleRules"/> accepts.</summary>
    public static ErrorReply? Check(ScheduleTiming timing, TimeZoneData zones)
    {
        if (timing.Cron is { } text && !CronExpression.TryParse(text, out _, out var error))
        {
            return ErrorOf(text, error);
        }

        return zones.Find(timing.TimeZone) is not null ? null : Suggesting(
            InvalidField.Because("time_zone", "must be an IANA id, such as Europe/Berlin"),
            zones.Suggest(timing.TimeZone));
    }

    public static Timetable TimetableOf(ScheduleTiming timing) => new()
    {
        Cron = timing.Cron ?? "",
        EveryMs = timing.EveryMs ?? 0,
        Anchor = new UnixMs(timing.AnchorMs ?? 0),
        Dates = [.. LocalsOf(timing.Dates)],
        Zone = timing.TimeZone,
        Start = new UnixMs(timing.StartMs ?? 0),
        End = new UnixMs(timing.EndMs ?? 0),
        Count = timing.Count ?? 0,
        ExcludedDays = [.. LocalsOf(timing.ExcludeDates).Select(static date => date.Day)],
    };

    public static ScheduleTiming TimingOf(Timetable timetable) => new()
    {
        Cron = timetable.Cron.Length == 0 ? null : timetable.Cron,
        EveryMs = OrNull(timetable.EveryMs),
        AnchorMs = OrNull(timetable.Anchor.Value),
        Dates = [.. timetable.Dates.Select(static date => date.ToString())],
        TimeZone = timetable.Zone,
        StartMs = OrNull(timetable.Start.Value),
        EndMs = OrNull(timetable.End.Value),
        Count = OrNull(timetable.Count),
        ExcludeDates = [.. timetable.ExcludedDays.Select(static day => LocalMs.StartOf(day).ToString().Split('T')[0])],
    };

    public static ScheduleTime TimeOf(Occurrence occurrence, Timeline timeline) => new()
    {
        TimeMs = occurrence.Time.Value,
        OffsetSeconds = timeline.Zone.SpanAt(occurrence.Time).OffsetMs / 1_000,
    };

    /// <summary>Adds a value that the client probably meant to an error.</summary>
    public static ErrorReply Suggesting(ErrorReply error, string? suggestion) => suggestion is null ? error : error with
    {
        Message = $"{error.Message} Did you mean '{suggestion}'?",
        Details = error.Details.Add("suggestion", suggestion),
    };

    public static long? OrNull(long value) => value == 0 ? null : value;

    private static IEnumerable<LocalMs> LocalsOf(ImmutableArray<string> texts) =>
        texts.IsDefault ? [] : texts.Select(ScheduleRules.ParseLocal).Distinct().Order().Select(LocalMs.Of);

    private static ErrorReply ErrorOf(string text, CronError error)
    {
        var position = (error.Start + 1).ToString(CultureInfo.InvariantCulture);
        var part = error.Length == 0 ? "" : $" ('{text.Substring(error.Start, error.Length)}')";
        var hasSecond = text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).Length == 6;
        var note = hasSecond ? ". The expression has six fields, so it begins with the seconds" : "";
        var invalid = InvalidField.Because("cron", $"is wrong at character {position}{part}. {error.Problem}{note}");
        return Suggesting(invalid with { Details = invalid.Details.Add("position", position) }, error.Suggestion);
    }
}
