using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Advice;

/// <summary>Describes a timetable in English.</summary>
internal static class TimingDescription
{
    private static readonly (long Ms, string Name)[] Units =
        [(3_600_000, "hour"), (60_000, "minute"), (1_000, "second"), (1, "millisecond")];

    public static string Of(Timetable timetable)
    {
        string?[] parts =
        [
            timetable.EveryMs > 0 ? FixedOf(timetable.EveryMs) : $"{LocalOf(timetable)} ({timetable.Zone})",
            InstantOf("counted from", timetable.Anchor),
            InstantOf("not before", timetable.Start),
            InstantOf("not after", timetable.End),
            timetable.ExcludedDays.IsEmpty ? null : $"except on {Counted(timetable.ExcludedDays.Length, "date")}",
            timetable.Count == 0 ? null : $"for {Counted(timetable.Count, "job")}",
        ];
        var text = string.Join(", ", parts.OfType<string>());
        return char.ToUpperInvariant(text[0]) + text[1..];
    }

    private static string FixedOf(long everyMs)
    {
        var (ms, name) = Array.Find(Units, unit => everyMs % unit.Ms == 0);
        return Every(everyMs / ms, name);
    }

    private static string LocalOf(Timetable timetable) => timetable switch
    {
        { Calendar: { } calendar } => CalendarOf(calendar),
        { Dates: [var only] } => $"once, on {TextOf(only)}",
        { Dates: [var first, .., var last] all } => $"at {all.Length} times from {TextOf(first)} to {TextOf(last)}",
        _ => CronNotes.Of(timetable)!.Description,
    };

    private static string CalendarOf(CalendarInterval calendar)
    {
        var anchor = calendar.Anchor.ToDateTime();
        var (unit, day) = calendar.Unit switch
        {
            CalendarUnit.Days => ("day", ""),
            CalendarUnit.Weeks => ("week", $" on {anchor.DayOfWeek}"),
            CalendarUnit.Months => ("month", $" on day {anchor.Day}{OrLast(anchor.Day > 28)}"),
            CalendarUnit.Years => ("year",
                $" on {anchor.Day} {CronSets.MonthsOf([anchor.Month])}{OrLast(anchor is { Month: 2, Day: 29 })}"),
            _ => throw new ArgumentOutOfRangeException(nameof(calendar), calendar.Unit, "no name"),
        };
        var dateAndTime = TextOf(calendar.Anchor).Split(' ');
        return $"{Every(calendar.Count, unit)}{day} at {dateAndTime[1]}, from {dateAndTime[0]}";

        static string OrLast(bool mayLack) => mayLack ? " (or the last day of a shorter month)" : "";
    }

    private static string? InstantOf(string words, UnixMs time) =>
        time == default ? null : $"{words} {TextOf(new LocalMs(time.Value))} UTC";

    private static string TextOf(LocalMs time) =>
        time.ToString().Replace('T', ' ')[..^(time.Value % 60_000 == 0 ? ":00".Length : 0)];

    private static string Every(long count, string unit) => "every " + (count == 1 ? unit : Counted(count, unit));

    private static string Counted(long count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";
}
