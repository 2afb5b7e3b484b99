using System.Collections.Immutable;
using System.Globalization;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates opening hours. The node also checks that it knows the time zone.</summary>
public static class HoursRules
{
    /// <summary>The most ranges in <see cref="OpeningHours.Open"/>.</summary>
    public const int RangesMax = 32;

    /// <summary>The most dates in <see cref="OpeningHours.ClosedDates"/>.</summary>
    public const int ClosedDatesMax = 366;

    private const int ZoneCharsMax = 64;
    private const int MinutesPerDay = 1_440;

    /// <summary>The names of the days, from Monday.</summary>
    public static ImmutableArray<string> DayNames { get; } = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

    /// <summary>Returns the error if hours are invalid; otherwise null. Null hours are valid.</summary>
    public static ErrorReply? Check(OpeningHours? hours)
    {
        if (hours is null)
        {
            return null;
        }

        if (hours.TimeZone is not { Length: > 0 and <= ZoneCharsMax })
        {
            return InvalidField.Because("hours.time_zone", "must have 1 to 64 characters", "1 to 64");
        }

        if (hours.Open.IsDefaultOrEmpty || hours.Open.Length > RangesMax)
        {
            return InvalidField.Because("hours.open", "must have 1 to 32 ranges", "1 to 32");
        }

        return hours.Open.Select(Check).FirstOrDefault(static error => error is not null)
            ?? CheckDates(hours.ClosedDates.IsDefault ? [] : hours.ClosedDates);
    }

    /// <summary>Returns the minutes after midnight of a time from 00:00 to 24:00; null for any other text.</summary>
    public static int? MinuteOf(string? text)
    {
        if (text == "24:00")
        {
            return MinutesPerDay;
        }

        return TimeOnly.TryParseExact(text, "HH:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? (time.Hour * 60) + time.Minute
            : null;
    }

    /// <summary>Returns valid hours as a node shows them: with days and dates in order, and each of them once.
    /// </summary>
    internal static OpeningHours Tidy(OpeningHours hours) => hours with
    {
        Open = [.. hours.Open.Select(static range => range with { Days = [.. DayNames.Intersect(range.Days)] })],
        ClosedDates = hours.ClosedDates.IsDefault
            ? []
            : [.. hours.ClosedDates.Distinct().Order(StringComparer.Ordinal)],
    };

    private static ErrorReply? Check(OpeningRange? range, int index)
    {
        var field = string.Create(CultureInfo.InvariantCulture, $"hours.open[{index}]");
        if (range is null)
        {
            return InvalidField.Because(field, "must have days, from and to");
        }

        var days = range.Days;
        if (days.IsDefaultOrEmpty || days.Length > DayNames.Length || days.Except(DayNames).Any())
        {
            var names = string.Join(", ", DayNames);
            return InvalidField.Because($"{field}.days", $"must have 1 to 7 of {names}", names);
        }

        if (MinuteOf(range.From) is null or MinutesPerDay)
        {
            return InvalidField.Because($"{field}.from", "must be a time from 00:00 to 23:59", "00:00 to 23:59");
        }

        if (MinuteOf(range.To) is null)
        {
            return InvalidField.Because($"{field}.to", "must be a time from 00:00 to 24:00", "00:00 to 24:00");
        }

        return range.To == range.From
            ? InvalidField.Because($"{field}.to", "must differ from the start. A whole day is 00:00 to 24:00")
            : null;
    }

    private static ErrorReply? CheckDates(ImmutableArray<string> dates)
    {
        if (dates.Length > ClosedDatesMax)
        {
            return InvalidField.Because("hours.closed_dates", "must have at most 366 dates", "366");
        }

        var invariant = CultureInfo.InvariantCulture;
        foreach (var (index, text) in dates.Index())
        {
            var isDate = DateOnly.TryParseExact(text, "yyyy-MM-dd", invariant, DateTimeStyles.None, out var date);
            if (!isDate || date.Year is < 1970 or > 2399)
            {
                return InvalidField.Because(
                    string.Create(invariant, $"hours.closed_dates[{index}]"),
                    "must be a date like 2027-12-25, in the years 1970 to 2399");
            }
        }

        return null;
    }
}
