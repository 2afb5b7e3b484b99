using NodaTime;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Tests.TimeZones;

/// <summary>Compares the evaluator with Cronos and NCrontab. docs/cron.md lists where they differ on purpose.
/// </summary>
/// <remarks>The libraries compute local times, and Noda Time's own rules turn those into instants. So they use the same
/// zone data as the product, and none of its code. CRON_EXPRESSIONS=2000 selects the long form.</remarks>
public sealed class CronComparisonTests(ITestOutputHelper output)
{
    private const long Year2000Ms = 946_684_800_000;
    private const long ThirtyYearsMs = 946_771_200_000;
    private const long DayMs = 86_400_000;

    internal static readonly int ExpressionCount =
        int.TryParse(Environment.GetEnvironmentVariable("CRON_EXPRESSIONS"), out var count) ? count : 40;

    internal static readonly string[] Zones = """
        UTC Europe/Berlin Europe/London Europe/Dublin Europe/Lisbon Europe/Moscow Europe/Istanbul Europe/Kyiv
        Europe/Chisinau America/New_York America/Chicago America/Los_Angeles America/St_Johns America/Havana
        America/Santiago America/Sao_Paulo America/Asuncion America/Caracas America/Mexico_City America/Nuuk
        America/Scoresbysund America/Argentina/Buenos_Aires America/Adak Atlantic/Azores Africa/Cairo Africa/Casablanca
        Africa/Windhoek Africa/Juba Asia/Tehran Asia/Jerusalem Asia/Beirut Asia/Gaza Asia/Amman Asia/Kathmandu
        Asia/Kolkata Asia/Dhaka Asia/Pyongyang Asia/Tokyo Asia/Almaty Australia/Sydney Australia/Lord_Howe
        Australia/Adelaide Australia/Eucla Pacific/Auckland Pacific/Chatham Pacific/Apia Pacific/Fiji Pacific/Easter
        Antarctica/Troll Antarctica/Casey
        """.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private readonly Random _random = new(1);

    /// <summary>Returns the first match after a local time; null for none.</summary>
    private delegate DateTime? NextLocal(DateTime after);

    [Theory]
    [InlineData("Cronos")]
    [InlineData("NCrontab")]
    public void The_next_twenty_times_from_random_starts_agree(string library)
    {
        var compared = 0L;
        for (var i = 0; i < ExpressionCount; i++)
        {
            var (cron, next) = Draw(library);
            for (var start = 0; start < 200; start++)
            {
                var afterMs = Year2000Ms + _random.NextInt64(ThirtyYearsMs);
                compared += Compare(cron, next, Zones[start % Zones.Length], afterMs, times => times.Take(20));
            }
        }

        output.WriteLine($"{compared} times");
        Assert.Equal(50, Zones.Length);
        Assert.InRange(compared, ExpressionCount * 2_000L, ExpressionCount * 4_000L);
    }

    [Theory]
    [InlineData("Cronos")]
    [InlineData("NCrontab")]
    public void All_times_within_two_days_of_each_change_of_thirty_years_agree(string library)
    {
        string[] usual = ["0 30 2 * * *", "0 0 0 * * *", "0 */15 * * * *", "0 15,45 0,1,2,3,23 * * *"];
        var (from, to) = (At(Year2000Ms), At(Year2000Ms + ThirtyYearsMs));
        var changes = Zones.SelectMany(zone => DateTimeZoneProviders.Tzdb[zone].GetZoneIntervals(from, to).Skip(1)
            .Select(span => (Zone: zone, Ms: span.Start.ToUnixTimeMilliseconds()))).ToList();
        var crons = usual.Select(cron => (Cron: cron, Next: Parse(library, cron)))
            .Concat(Enumerable.Range(0, ExpressionCount / 40).Select(_ => Draw(library, second: "0"))).ToList();

        var compared = changes.Sum(change => crons.Sum(cron => (long)Compare(cron.Cron, cron.Next, change.Zone,
            change.Ms - (2 * DayMs), times => times.TakeWhile(ms => ms <= change.Ms + (2 * DayMs)))));

        output.WriteLine($"{changes.Count} changes, {compared} times");
        Assert.InRange(changes.Count, 1_500, 3_000);
    }

    [Fact]
    public void Skipping_by_days_counts_the_same_times_as_stepping()
    {
        for (var i = 0; i < 200; i++)
        {
            var timetable = i % 4 == 0
                ? new Timetable { EveryMs = _random.Next(600_000, 9_000_000) }
                : new Timetable { Cron = Draw("Cronos", second: "7,30").Cron };
            var zone = Zones[1 + (i % 14)];
            var since = TimeZoneData.BuiltIn.Find(zone)!.SpanAt(new UnixMs(Year2000Ms + (i * 15 * DayMs))).End - DayMs;
            var (cursor, until) = (new TimetableCursor(since), since + _random.NextInt64(4 * DayMs));
            timetable = timetable with { Zone = zone, ExcludedDays = [new LocalMs(since.Value).Day + 2] };
            var timeline = Timeline.Of(timetable, TimeZoneData.BuiltIn, since)!;

            var run = timeline.RunUntil(cursor, until, int.MaxValue);

            var stepped = Times(timeline, cursor).TakeWhile(ms => ms <= until.Value).ToList();
            Assert.Equal((stepped.Count, stepped.LastOrDefault()), (run.Count, run.Last.Value));
            Assert.Equal(Times(timeline, cursor).Skip(stepped.Count).Take(3), Times(timeline, run.Cursor).Take(3));
        }
    }

    private static Instant At(long ms) => Instant.FromUnixTimeMilliseconds(ms);

    private static int Compare(
        string cron, NextLocal next, string zone, long afterMs, Func<IEnumerable<long>, IEnumerable<long>> part)
    {
        var timeline = Timeline.Of(new Timetable { Cron = cron, Zone = zone }, TimeZoneData.BuiltIn, default)!;
        var endMs = afterMs + ThirtyYearsMs;
        var actual =
            part(Times(timeline, new TimetableCursor(new UnixMs(afterMs))).TakeWhile(ms => ms < endMs)).ToList();
        var expected = part(Expected(cron, next, DateTimeZoneProviders.Tzdb[zone], afterMs, endMs)).ToList();
        Assert.True(expected.SequenceEqual(actual), $"'{cron}' in {zone} after {At(afterMs)}");
        return actual.Count;
    }

    private static IEnumerable<long> Times(Timeline timeline, TimetableCursor cursor)
    {
        for (; timeline.Next(cursor) is { } next; cursor = cursor.After(next))
        {
            yield return next.Time.Value;
        }
    }

    /// <summary>Goes through the zone's offsets one after another, and applies the documented rules.</summary>
    private static IEnumerable<long> Expected(string cron, NextLocal next, DateTimeZone zone, long afterMs, long endMs)
    {
        var isPeriodic = string.Concat(cron.Split(' ')[..3]).AsSpan().ContainsAny("*-/");
        foreach (var span in zone.GetZoneIntervals(At(afterMs), At(endMs)))
        {
            var isFirst = !span.HasStart || span.Start <= At(afterMs);
            var local = isFirst
                ? At(afterMs).WithOffset(span.WallOffset).LocalDateTime.ToDateTimeUnspecified()
                : span.IsoLocalStart.ToDateTimeUnspecified().AddSeconds(-1);
            var left = isFirst ? local : zone.GetZoneInterval(span.Start - Duration.Epsilon).IsoLocalEnd
                .ToDateTimeUnspecified().AddSeconds(-1);
            if (left < local && next(left) <= local && next(local) != local.AddSeconds(1))
            {
                yield return span.Start.ToUnixTimeMilliseconds();
            }

            for (; next(local) is { } match; local = match)
            {
                var time = LocalDateTime.FromDateTime(match);
                var instant = time.WithOffset(span.WallOffset).ToInstant();
                if (!span.Contains(instant) || instant >= At(endMs))
                {
                    break;
                }

                if (isPeriodic || zone.MapLocal(time).First().ToInstant() == instant)
                {
                    yield return instant.ToUnixTimeMilliseconds();
                }
            }
        }
    }

    private static NextLocal Parse(string library, string cron)
    {
        if (library == "Cronos")
        {
            var parsed = Cronos.CronExpression.Parse(cron, Cronos.CronFormat.IncludeSeconds);
            return after => parsed.GetNextOccurrence(DateTime.SpecifyKind(after, DateTimeKind.Utc));
        }

        var schedule = NCrontab.CrontabSchedule.Parse(cron, new() { IncludingSeconds = true });
        return after => schedule.GetNextOccurrence(after);
    }

    /// <summary>Only one of the two day fields is restricted: with both, the libraries differ from crontab(5).
    /// </summary>
    private (string Cron, NextLocal Next) Draw(string library, string? second = null)
    {
        var (day, weekday) = (_random.Next(1, 29), _random.Next(7));
        var days = _random.Next(library == "Cronos" ? 11 : 4) switch
        {
            0 => ("*", "*"),
            1 => (Field(1, 28), "*"),
            2 => ("*", Field(0, 6)),
            3 => ("*", Pick("MON-FRI", "SAT,SUN", "wed")),
            4 => (Pick("L", "LW", "31", "30"), "*"),
            5 => ($"L-{day % 20}", "*"),
            6 => ($"{day}W", "*"),
            7 => ("*", $"{weekday}L"),
            8 => ("?", $"{weekday}#{_random.Next(1, 6)}"),
            9 => ("*", Pick("FRI-MON", "7", "5-7")),
            _ => ($"{day}-3", "?"),
        };
        var month = _random.Next(3) > 0 ? "*" : "12," + Pick(Field(1, 11).Replace("*", "1-11"), "JAN-MAR", "oct");
        var cron = $"{second ?? Field(0, 59)} {Field(0, 59)} {Field(0, 23)} {days.Item1} {month} {days.Item2}";
        return (cron, Parse(library, cron));
    }

    private string Field(int min, int max)
    {
        var (low, step) = (_random.Next(min, max), _random.Next(2, max));
        var high = _random.Next(low + 1, max + 1);
        return Pick("*", $"{low}", $"{high}", $"{low},{high}", $"{low}-{high}", $"*/{step}", $"{low}-{high}/{step}");
    }

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];
}
