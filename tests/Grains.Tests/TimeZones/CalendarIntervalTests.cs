using NodaTime;
using NodaTime.TimeZones;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Tests.TimeZones;

/// <summary>Compares calendar intervals with Noda Time's periods and its rules for changes of the clock.</summary>
public sealed class CalendarIntervalTests
{
    private static readonly ZoneLocalMappingResolver Rules =
        Resolvers.CreateMappingResolver(Resolvers.ReturnEarlier, Resolvers.ReturnStartOfIntervalAfter);

    [Fact]
    public void Generated_intervals_agree_in_fifty_zones()
    {
        var (random, changeCount) = (new Random(1), 0);
        for (var i = 0; i < 2_000; i++)
        {
            var zone = DateTimeZoneProviders.Tzdb[CronComparisonTests.Zones[i % 50]];
            var (unit, count) = ((CalendarUnit)random.Next(1, 5), random.Next(1, 6));
            var day = new LocalDate(random.Next(2000, 2030), random.Next(1, 13), 1).PlusDays(-random.Next(4));
            var span = zone.GetZoneInterval(day.AtMidnight().InUtc().ToInstant());
            var anchor = span.HasEnd && random.Next(2) == 0
                ? span.IsoLocalEnd.PlusMinutes(15 * random.Next(-4, 5)) - PeriodOf(unit, 3 * count)
                : day.At(new LocalTime(random.Next(24), 30));
            var locals = Enumerable.Range(0, 60).Select(n => anchor + PeriodOf(unit, n * count)).ToList();
            var all = locals.ConvertAll(local => zone.ResolveLocal(local, Rules).ToInstant().ToUnixTimeMilliseconds());
            var afterMs = random.Next(2) == 0 ? 1_000_000_000 : all[random.Next(6)] + random.Next(-1, 2);
            var calendar = new CalendarInterval(count, unit, LocalMs.Of(anchor.ToDateTimeUnspecified()));

            var times = Timeline.Of(new() { Calendar = calendar, Zone = zone.Id }, TimeZoneData.BuiltIn, default)!
                .Take(new TimetableCursor(new UnixMs(afterMs)), 50).Select(next => next.Time.Value);

            Assert.True(all.Distinct().Where(ms => ms > afterMs).Take(50).SequenceEqual(times), $"{calendar} {zone}");
            changeCount += locals.Count(local => zone.MapLocal(local).Count != 1);
        }

        Assert.InRange(changeCount, 500, int.MaxValue);
    }

    [Fact]
    public void The_longest_interval_ends_with_the_calendar()
    {
        var anchor = LocalMs.Of(new DateTime(2399, 12, 31));

        Assert.All(Enum.GetValues<CalendarUnit>(), unit =>
            Assert.Null(new CalendarInterval(CalendarInterval.CountMax, unit, anchor).Next(new(anchor.Value + 1))));
    }

    private static Period PeriodOf(CalendarUnit unit, int count) => unit switch
    {
        CalendarUnit.Days => Period.FromDays(count),
        CalendarUnit.Weeks => Period.FromWeeks(count),
        CalendarUnit.Months => Period.FromMonths(count),
        _ => Period.FromYears(count),
    };
}
