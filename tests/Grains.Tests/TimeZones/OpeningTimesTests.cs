using System.Globalization;
using NodaTime;
using TimeMachine.Core.Catalog;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Tests.TimeZones;

public sealed class OpeningTimesTests
{
    private const long MinuteMs = 60_000;
    private const long DayMs = 86_400_000;

    [Theory]
    [InlineData("Europe/Berlin", "2027-03-28")]
    [InlineData("Europe/Berlin", "2027-10-31")]
    [InlineData("America/Santiago", "2024-04-07")]
    [InlineData("Australia/Lord_Howe", "2027-10-03")]
    [InlineData("Pacific/Apia", "2011-12-30")]
    public void Around_a_change_of_the_clock_each_minute_agrees_with_the_local_clock(string zone, string date)
    {
        var start = new UnixMs(DateTimeOffset.Parse(date + "T00:00Z", CultureInfo.InvariantCulture)
            .ToUnixTimeMilliseconds()) - (2 * DayMs);
        var draws = new SplitMix64(1);
        for (var round = 0; round < 30; round++)
        {
            var hours = new WeeklyHours
            {
                Zone = zone,
                Ranges = [DrawRange(ref draws), DrawRange(ref draws)],
                ClosedDays = [(int)((start.Value / DayMs) + draws.Between(0, 8))],
            };
            var times = new OpeningTimes(hours, TimeZoneData.BuiltIn);
            var closedMs = 0L;
            for (var time = start; time < start + (4 * DayMs); time += 15 * MinuteMs)
            {
                var period = times.At(time);
                Assert.Equal(IsOpen(hours, time), period.IsOpen);
                Assert.NotEqual(period.IsOpen, IsOpen(hours, period.End));
                Assert.False(period.IsOpen && IsOpen(hours, period.Start - 1));
                closedMs += period.IsOpen ? 0 : 15 * MinuteMs;
            }

            Assert.Equal(closedMs, times.ClosedMsBetween(start, start + (4 * DayMs)));
        }
    }

    [Fact]
    public void The_most_closed_dates_postpone_a_weekly_opening_by_seven_years()
    {
        const int Monday = 20_822;
        var hours = new WeeklyHours
        {
            Ranges = [new(Days: 1, FromMinute: 0, ToMinute: 1)],
            ClosedDays = [.. Enumerable.Range(0, WeeklyHours.ClosedDaysMax).Select(static week => Monday + (7 * week))],
        };

        var closed = new OpeningTimes(hours, TimeZoneData.BuiltIn).At(new UnixMs(Monday * DayMs));

        Assert.Equal((Monday + (7 * WeeklyHours.ClosedDaysMax)) * DayMs, closed.End.Value);
    }

    /// <summary>Draws from 0:00 to 4:00 and from 22:00 to 24:00, where clocks change.</summary>
    private static WeeklyRange DrawRange(ref SplitMix64 draws)
    {
        var from = (int)((22 * 60) + (15 * draws.Between(0, 24))) % 1_440;
        var to = (int)(from + (15 * draws.Between(1, 40))) % 1_440;
        return new WeeklyRange((byte)draws.Between(1, 127), from, to);
    }

    private static bool IsOpen(WeeklyHours hours, UnixMs time)
    {
        var local = Instant.FromUnixTimeMilliseconds(time.Value).InZone(DateTimeZoneProviders.Tzdb[hours.Zone]);
        var minute = (local.Hour * 60) + local.Minute;
        var today = 1 << ((int)local.DayOfWeek - 1);
        var yesterday = 1 << ((int)local.Date.PlusDays(-1).DayOfWeek - 1);
        return !hours.ClosedDays.Contains(Period.DaysBetween(new LocalDate(1970, 1, 1), local.Date))
            && hours.Ranges.Any(range => range.FromMinute < range.ToMinute
                ? (range.Days & today) != 0 && minute >= range.FromMinute && minute < range.ToMinute
                : ((range.Days & today) != 0 && minute >= range.FromMinute)
                    || ((range.Days & yesterday) != 0 && minute < range.ToMinute));
    }
}
