using System.Globalization;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Grains.Advice;

/// <summary>Finds the ways in which valid opening hours may surprise their author.</summary>
internal static class HoursWarnings
{
    private const int NoonMinute = WeeklyRange.MinutesPerDay / 2;
    private const int DaysPerWeek = 7;

    /// <summary>Returns a warning for each likely mistake; null if there is none.</summary>
    public static string? Of(WeeklyHours? hours, ITimeZones zones, UnixMs now) => hours is null
        ? null
        : TimingWarnings.Join(
            [.. hours.Ranges.Select(OfRange).Distinct(), TimingWarnings.OfFixedZone(hours.Zone, zones, now)]);

    /// <summary>Lists the old ranges, with their days, of which no minute is still open.</summary>
    public static IEnumerable<string> FindClosedRanges(WeeklyHours old, WeeklyHours next)
    {
        var open = next.Ranges.SelectMany(range => DaysOf(range).SelectMany(day => MinutesOf(range, day))).ToHashSet();
        foreach (var range in old.Ranges)
        {
            var days = DaysOf(range).Where(day => !open.Overlaps(MinutesOf(range, day)))
                .Select(static day => HoursRules.DayNames[day]).ToList();
            if (days.Count > 0)
            {
                yield return $"{string.Join(',', days)} {TextOf(range.FromMinute)}-{TextOf(range.ToMinute)}";
            }
        }
    }

    private static IEnumerable<int> DaysOf(WeeklyRange range) =>
        Enumerable.Range(0, DaysPerWeek).Where(day => (range.Days & (1 << day)) != 0);

    /// <summary>Returns the minutes of the week in a range that begins on a day.</summary>
    private static IEnumerable<int> MinutesOf(WeeklyRange range, int day)
    {
        const int DayMinutes = WeeklyRange.MinutesPerDay;
        var count = range.ToMinute - range.FromMinute + (range.ToMinute < range.FromMinute ? DayMinutes : 0);
        return Enumerable.Range((day * DayMinutes) + range.FromMinute, count)
            .Select(static minute => minute % (DaysPerWeek * DayMinutes));
    }

    private static string? OfRange(WeeklyRange range)
    {
        if (range.ToMinute == WeeklyRange.MinutesPerDay - 1)
        {
            return "A range that ends at 23:59 is closed for the last minute of the day. To include it, write 24:00.";
        }

        // The end looks like a time of the afternoon on a 12-hour clock.
        var afternoon = range.ToMinute + NoonMinute;
        return range.ToMinute > 0 && range.ToMinute < range.FromMinute && range.FromMinute <= NoonMinute
            ? $"The range from {TextOf(range.FromMinute)} to {TextOf(range.ToMinute)} is open through the night. "
                + $"To end it on the same day, write {TextOf(afternoon)}. If you mean the night, split it at 24:00."
            : null;
    }

    private static string TextOf(int minute) =>
        string.Create(CultureInfo.InvariantCulture, $"{minute / 60:00}:{minute % 60:00}");
}
