using TimeMachine.Core.Catalog;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Hours;

/// <summary>Draws opening hours around the present time, and due times that aim at their edges.</summary>
internal sealed class HoursDraws(Draws draws)
{
    private const int RangeCount = 6;
    private const byte EveryDay = 0x7F;
    private const long AimMs = 20_000;

    /// <summary>Returns hours that open within a minute, and stay open until the run ends.</summary>
    public static WeeklyHours Last(long nowMs) => new()
    {
        Zone = RestlessZone.Id,
        Ranges = [RangeOf(HoursModel.LocalOf(nowMs + 10_000), minuteCount: 120, EveryDay)],
    };

    /// <summary>Draws hours that open or close about once a minute.</summary>
    public WeeklyHours Next(long nowMs)
    {
        var local = HoursModel.LocalOf(nowMs);
        var from = local.AddMinutes(-draws.Between(0, 3));
        var ranges = new List<WeeklyRange>();
        while (ranges.Count < RangeCount)
        {
            var minuteCount = draws.Chance(1, 4) ? 2 : 1;
            ranges.Add(RangeOf(from, minuteCount, draws.Chance(1, 2) ? EveryDay : HoursModel.BitOf(from)));

            // Some ranges touch or overlap.
            from = from.AddMinutes(draws.Chance(1, 6) ? 1 : minuteCount + 1);
        }

        var closedDay = HoursModel.DayOf(local) + (draws.Chance(1, 12) ? 0 : 2);
        return new WeeklyHours { Zone = RestlessZone.Id, Ranges = [.. ranges], ClosedDays = [closedDay] };
    }

    /// <summary>Jobs that are due just before a closing connect after it, or are retried after the next opening.
    /// </summary>
    public List<long> DueTimes(HoursModel hours, long nowMs)
    {
        var times = new List<long>();
        for (var left = draws.Chance(1, 15) ? 60 : 3; left > 0; left--)
        {
            times.Add(nowMs + draws.Between(-1_000, AimMs));
        }

        if (hours.FindChange(nowMs, nowMs + AimMs) is { } changeMs)
        {
            times.Add(changeMs);
            times.Add(changeMs - draws.Between(1, 20));
            times.Add(changeMs - draws.Between(1, 300));
            for (var left = hours.IsOpen(nowMs) ? 12 : 0; left > 0; left--)
            {
                times.Add(changeMs - draws.Between(200, 2_000));
            }
        }

        return times;
    }

    private static WeeklyRange RangeOf(DateTime from, int minuteCount, byte days) =>
        new(days, HoursModel.MinuteOf(from), HoursModel.MinuteOf(from.AddMinutes(minuteCount)));
}
