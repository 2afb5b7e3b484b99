using TimeMachine.Core.Catalog;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Hours;

/// <summary>Says when a route is open by reading the local clock second by second. Ranges and offsets change only at
/// whole seconds. All times are in ms since 1970.</summary>
internal sealed class HoursModel(WeeklyHours hours)
{
    private const long SecondMs = 1_000;

    public static DateTime LocalOf(long timeMs) =>
        DateTime.UnixEpoch.AddTicks((timeMs + RestlessZone.OffsetMsAt(timeMs)) * TimeSpan.TicksPerMillisecond);

    public static int MinuteOf(DateTime local) => (60 * local.Hour) + local.Minute;

    public static int DayOf(DateTime local) => (local.Date - DateTime.UnixEpoch).Days;

    public static byte BitOf(DateTime local) => (byte)(1 << (((int)local.DayOfWeek + 6) % 7));

    public bool IsOpen(long timeMs)
    {
        var local = LocalOf(timeMs);
        return !hours.ClosedDays.Contains(DayOf(local)) && hours.Ranges.Any(range => Contains(range, local));
    }

    public bool IsEverOpen(long fromMs, long toMs) => SecondsOf(fromMs, toMs).Any(IsOpen);

    public bool IsAlwaysOpen(long fromMs, long toMs) => SecondsOf(fromMs, toMs).All(IsOpen);

    public long OpenMsBetween(long fromMs, long toMs) => SecondsOf(fromMs, toMs).Where(IsOpen)
        .Sum(second => Math.Min(second + SecondMs, toMs) - Math.Max(second, fromMs));

    /// <summary>Returns the first time in a span at which the route opens or closes; null if there is none.</summary>
    public long? FindChange(long fromMs, long toMs) =>
        SecondsOf(fromMs, toMs).Cast<long?>().FirstOrDefault(second => IsOpen(second!.Value) != IsOpen(fromMs));

    private static bool Contains(WeeklyRange range, DateTime local)
    {
        var hasBegun = (range.Days & BitOf(local)) != 0 && MinuteOf(local) >= range.FromMinute;
        var isBeforeEnd = MinuteOf(local) < range.ToMinute;
        if (range.FromMinute < range.ToMinute)
        {
            return hasBegun && isBeforeEnd;
        }

        return hasBegun || ((range.Days & BitOf(local.AddDays(-1))) != 0 && isBeforeEnd);
    }

    /// <summary>Lists the start of each second that overlaps a span. Both ends belong to the span.</summary>
    private static IEnumerable<long> SecondsOf(long fromMs, long toMs)
    {
        for (var second = fromMs - (fromMs % SecondMs); second <= toMs && fromMs <= toMs; second += SecondMs)
        {
            yield return second;
        }
    }
}
