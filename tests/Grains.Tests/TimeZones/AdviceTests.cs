using System.Text.RegularExpressions;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Tests.TimeZones;

/// <summary>Suggestions, warnings and descriptions. The time is 15 January 2027.</summary>
public sealed class AdviceTests
{
    private static readonly UnixMs Now = new(1_800_000_000_000);
    private static readonly TimeZoneData Data = TimeZoneData.BuiltIn;

    [Theory]
    [InlineData("0 12 * * ? *", "dialect aws", "0 12 * * *")]
    [InlineData("0/5 * * * ? *", "dialect aws", "0/5 * * * *")]
    [InlineData("cron(0 8 1 * ? *)", "dialect aws", "0 8 1 * *")]
    [InlineData("0 0 12 ? * 2 *", "dialect quartz", "0 0 12 * * MON")]
    [InlineData("0 0 9 * * ? 2030", "dialect quartz", null)]
    [InlineData("FREQ=WEEKLY;INTERVAL=2;BYDAY=MO", "interval and unit", null)]
    [InlineData("rate(5 minutes)", "every_ms", null)]
    [InlineData("0 9 * * * php artisan run", "Leave out the command", "0 9 * * *")]
    [InlineData("0 0 9 * * MON /bin/report", "five fields", null)]
    [InlineData("0 9 * * MON to FRI", "five fields", null)]
    [InlineData("CRON_TZ=Europe/Berlin 0 9 * * *", "time_zone", null)]
    [InlineData("0 0 31 2 *", "pause it", null)]
    [InlineData("9 * * *", "five fields", null)]
    [InlineData("0 24 * * MON", "0 to 23", null)]
    [InlineData("0 0-24 * * *", "0 to 23", null)]
    [InlineData("*/0 * * * *", "at least 1", null)]
    [InlineData("0 9 * * LUN", "SUN, MON", null)]
    [InlineData("0 9 * * MON, WDE", "('WDE') of '0 9 * * MON,WDE'", null)]
    [InlineData("@biweekly", "macros", null)]
    public void A_wrong_expression_gets_its_cause_and_only_certain_advice(string cron, string cause, string? meant)
    {
        var error = Check(cron)!;

        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.Equal(meant, error.Details.GetValueOrDefault("suggestion"));
    }

    [Theory]
    [InlineData(CronDialect.Crontab)]
    [InlineData(CronDialect.Quartz)]
    [InlineData(CronDialect.Hangfire)]
    [InlineData(CronDialect.Aws)]
    public void A_suggestion_for_a_generated_mistake_has_the_times_of_the_original(CronDialect origin)
    {
        var (draws, suggestedCount) = (new CronDraws(), 0);
        for (var i = 0; i < 800; i++)
        {
            var (text, after) = (draws.Next(origin), draws.NextStart());
            var mistake = draws.Pick(
                text,
                text.Replace(",", draws.Pick(";", "|", " and ")).Replace('/', '\\'),
                text.Replace("MON", draws.Pick("LUN", "MO", "Montag")).Replace("-", draws.Pick("-", "..", " to ")),
                text + draws.Pick(" /bin/run", " php artisan run", " root cd /srv", " UTC", " # daily"),
                string.Join(' ', text.Split(' ').Skip(i % 2).Take(4)));

            if (Check(mistake)?.Details.GetValueOrDefault("suggestion") is { } suggestion
                && CronDraws.TimesOf(text, origin, after) is [_, ..] meant)
            {
                var times = CronDraws.TimesOf(suggestion, CronDialect.None, after);
                Assert.Null(Check(suggestion));
                Assert.True(meant.SequenceEqual(times), $"{mistake} -> {suggestion}");
                suggestedCount++;
            }
        }

        Assert.InRange(suggestedCount, 50, 750);
    }

    [Theory]
    [InlineData(CronDialect.Quartz)]
    [InlineData(CronDialect.Hangfire)]
    public void A_generated_expression_with_other_times_at_its_origin_gets_a_warning(CronDialect origin)
    {
        var draws = new CronDraws();
        var after = draws.NextStart();

        var misread = Enumerable.Range(0, 600).Select(_ => draws.Next(origin)).Where(text => Check(text) is null
            && CronDraws.TimesOf(text, origin, after) is [_, ..] meant
            && !meant.SequenceEqual(CronDraws.TimesOf(text, CronDialect.None, after))).ToList();

        Assert.InRange(misread.Count, 30, 550);
        Assert.All(misread, text => Assert.Contains(CronText.NameOf(origin), Warn(text), StringComparison.Ordinal));
    }

    [Fact]
    public void Cached_notes_belong_to_their_expression_and_dialect()
    {
        var draws = new CronDraws();
        var timetables = Enumerable.Range(0, CronNotes.CachedMax).Select(i => draws.Next((CronDialect)(i % 5)))
            .SelectMany(static text => Enum.GetValues<CronDialect>()
                .Select(dialect => new Timetable { Cron = text, Dialect = dialect }));

        Assert.All(timetables.SelectMany(static timetable => new[] { timetable, timetable }), static timetable =>
            Assert.Equal(
                timetable.ParseCron() is { } cron ? new(CronDescription.Of(cron), CronReadings.Of(timetable)) : null,
                CronNotes.Of(timetable)));
    }

    [Fact]
    public void The_default_reading_of_a_generated_expression_has_an_exact_form()
    {
        var draws = new CronDraws();
        var texts = Enumerable.Range(0, 600).Select(i => draws.Next((CronDialect)(i % 5)))
            .Where(text => CronReadings.Differ(new() { Cron = text })).ToList();

        Assert.InRange(texts.Count, 30, 550);
        Assert.All(texts.Where(static text => !text.Contains("31W", StringComparison.Ordinal)), text =>
        {
            var readings = CronReadings.Of(new() { Cron = text })!;
            var own = Regex.Match(
                readings, @"^[^.]*for that, (write '(?<form>[^']+)')?( and )?(set the dialect (?<dialect>\w+))?");
            var form = own.Groups["form"] is { Success: true, Value: var written } ? written : text;
            var name = own.Groups["dialect"].Value;
            var dialect = name is "" ? CronDialect.None : Enum.Parse<CronDialect>(name, ignoreCase: true);
            Assert.False(CronReadings.Differ(new() { Cron = form, Dialect = dialect }), readings);
            Assert.True(CronText.AreSame(CronText.Parse(form, dialect)!, CronText.Parse(text, default)!), readings);
        });
    }

    [Fact]
    public void Any_text_is_explained_or_described_in_every_dialect()
    {
        var draws = new CronDraws();
        var parts = "* * 1 7 31 0 60 2030 9999999 L W # - / , ? MON Friday @ cron( ) ' \n cd".Split(' ');
        for (var i = 0; i < 3_000; i++)
        {
            var fields = draws.Next((CronDialect)(i % 6)).Split(' ');
            fields[i / 6 % fields.Length] = string.Concat(Enumerable.Range(0, i % 5).Select(_ => draws.Pick(parts)));
            var dialect = i % 6 == 0 ? null : (ScheduleDialect?)(i % 6);
            var timing = new ScheduleTiming { Cron = string.Join(' ', fields), Dialect = dialect };
            var timetable = TimingMapper.TimetableOf(timing, Data);

            var text = TimingMapper.Check(timing, Data, Now)?.Message
                ?? TimingDescription.Of(timetable) + TimingWarnings.Of(timetable, Data, Now);

            Assert.Matches("^(At|Every) |cron is wrong at character", text);
        }
    }

    [Theory]
    [InlineData("0 9 * * *\r\n", "0 9 * * *")]
    [InlineData("0 9 * * MON, WED", "0 9 * * MON,WED")]
    [InlineData("'0 9 * Sept Monday - Friday'", "0 9 * SEP MON-FRI")]
    [InlineData("*/60 * * * *", "0 * * * *")]
    [InlineData("*/24 */24 * * *", "*/24 0 * * *")]
    [InlineData(" 0  9 * * mon", " 0  9 * * mon")]
    public void A_harmless_spelling_is_accepted(string cron, string stored) =>
        Assert.Equal((null, stored), (Check(cron), TimingMapper.TimetableOf(new() { Cron = cron }, Data).Cron));

    [Theory]
    [InlineData("0 0 12 ? * 2-6", "quartz, it runs at 12:00 on Monday to Friday: for that, write '0 0 12 * * MON-FRI'")]
    [InlineData("0 0 12 ? * 2-6", "on Tuesday to Saturday: for that, write '0 0 12 * * TUE-SAT'")]
    [InlineData("0 9 1-7 * MON", "if that is Monday: for that, write '0 9 * * MON#1'")]
    [InlineData("0 9 1-7 * MON", "set the dialect crontab")]
    [InlineData("30 0 0 31W * SAT", "one schedule for each of the two day fields")]
    [InlineData("*/45 * * * *", "the minute is 0,45. For equal distances, use every_ms 2700000")]
    [InlineData("0 9 */2 * *", "interval 2 with the unit days")]
    [InlineData("0 9 30 * *", "skips February. L is")]
    [InlineData("0 9 29 * *", "skips February, except in leap years")]
    [InlineData("0 9 31W * *", "skips February, April, June, September and November")]
    [InlineData("0 9 * * FRI#5", "FRIL")]
    public void A_surprising_expression_gets_a_warning_with_the_clear_form(string cron, string part) =>
        Assert.Contains(part, Warn(cron), StringComparison.Ordinal);

    [Theory]
    [InlineData("0 0 9 ? * MON-FRI/2", "write '0 0 9 ? * MON-FRI'")]
    [InlineData("0 0 9 1 jan/3 ?", "write '0 0 9 1 jan ?'")]
    [InlineData("0 0 9 1 JAN/1 ?", "write '0 0 9 1 JAN ?'")]
    [InlineData("0 0/5 9 1 JAN-JUN/2,DEC ?", "write '0 0/5 9 1 JAN-JUN,DEC ?'")]
    [InlineData("0 0 9 30W * ?", "30W uses the last weekday of February, but Quartz for Java")]
    [InlineData("0 0 9 31W MAR-JUN ?", "of April and June,")]
    public void An_expression_with_other_times_in_Quartz_for_Java_gets_a_warning(string cron, string part) =>
        Assert.Contains(part, Warn(cron, CronDialect.Quartz), StringComparison.Ordinal);

    [Theory]
    [InlineData("0 0 9 ? 1/3 2-6/2")]
    [InlineData("0 0 9 ? * MON-FRI/1")]
    [InlineData("0 0 9 28W * ?")]
    [InlineData("0 0 9 30W MAR-DEC ?")]
    public void An_expression_with_the_same_times_in_Quartz_for_Java_gets_none(string cron) =>
        Assert.Null(Warn(cron, CronDialect.Quartz));

    [Theory]
    [InlineData("0 9 * * * *", ScheduleDialect.Aws)]
    [InlineData("* /5 * * * *", null)]
    [InlineData("0 0 9 * * 1", ScheduleDialect.Crontab)]
    [InlineData("0 0 22-2 ? * 1-5", ScheduleDialect.Spring)]
    public void No_dialect_is_named_only_because_it_would_accept_the_text(string cron, ScheduleDialect? dialect) =>
        Assert.DoesNotMatch(
            "valid with", TimingMapper.Check(new() { Cron = cron, Dialect = dialect }, Data, Now)!.Message);

    [Theory]
    [InlineData("EST", "UTC-05:00 all year")]
    [InlineData("Etc/GMT+2", "UTC-02:00 all year")]
    public void A_zone_with_a_misleading_name_gets_a_warning(string zone, string part) =>
        Assert.Matches(part, TimingWarnings.Of(new() { Cron = "@daily", Zone = zone }, Data, Now));

    [Theory]
    [InlineData("*/45 9-17 * * *")]
    [InlineData("*/7 * * * MON")]
    [InlineData("*/45,10 * * * *")]
    [InlineData("0,30 */5 * * *")]
    [InlineData("0 9 */2 JAN *")]
    public void No_interval_is_advised_that_would_lose_another_rule(string cron) =>
        Assert.Matches(@"starts again in each \w+, so the [a-z ]+ is [\d,]+\.$", Warn(cron));

    [Theory]
    [InlineData("30 9 * * 1-5", "At 09:30 on Monday to Friday")]
    [InlineData("@daily", "At 00:00 every day")]
    [InlineData("@hourly", "At minute 0 of every hour")]
    [InlineData("* * * * * *", "Every second")]
    [InlineData("30 * * * * *", "At second 30 of every minute")]
    [InlineData("*/15 9-17 * * SAT,SUN", "Every 15 minutes during hours 9 to 17 on Saturday and Sunday")]
    [InlineData("5,35 8-18 * * *", "At minutes 5 and 35 of hours 8 to 18")]
    [InlineData(
        "0 9,18 1,L JAN-MAR *", "At 09:00 and 18:00 on day 1 and the last day of the month in January to March")]
    [InlineData("0 0 9 ? * MON#2", "At 09:00 on the second Monday of the month")]
    public void A_plain_expression_has_a_description_and_no_warning(string cron, string description) =>
        Assert.Equal((description + " (UTC)", null), (TimingDescription.Of(new() { Cron = cron }), Warn(cron)));

    [Theory]
    [InlineData("GMT+2", "'Etc/GMT-2' (now UTC+02:00)")]
    [InlineData("utc-05:00", "'Etc/GMT+5' (now UTC-05:00)")]
    [InlineData("new york", "'America/New_York' (now UTC-05:00)")]
    [InlineData("Europa/Berlni", "'Europe/Berlin' (now UTC+01:00)")]
    [InlineData("UTC+5:30", null)]
    [InlineData("Asia/Delhi", null)]
    [InlineData("Asia/Mumbai", null)]
    [InlineData("Pacific", null)]
    [InlineData("Norfolk", null)]
    [InlineData("Davis", null)]
    [InlineData("America/Monterey", null)]
    [InlineData("America/London", null)]
    [InlineData("America/San_Juan", null)]
    public void A_zone_is_suggested_with_its_offset_and_only_if_it_is_certain(string zone, string? advice) =>
        Assert.Equal(advice, Check("@daily", zone)!.Message.TrimEnd('?').Split("Did you mean ").ElementAtOrDefault(1));

    [Fact]
    public void A_suggestion_for_a_generated_mistake_has_the_offset_of_the_original()
    {
        var random = new Random(1);
        var places = from id in Data.Places
                     let at = random.Next(id.Length - 1)
                     from text in (string[])
                         [id.Remove(at, 1), id.Remove(at, 1).Insert(at + 1, $"{id[at]}"), id.Split('/')[^1]]
                     select (Text: text, Ms: Data.Find(id)!.SpanAt(Now).OffsetMs);
        var offsets = from hours in Enumerable.Range(-14, 30)
                      from form in (string[])[$"GMT{hours:+0;-0}", $"UTC{hours:+00;-00}:00", $"{hours:+00;-00}00"]
                      select (Text: form, Ms: hours * 3_600_000);

        var advised = places.Concat(offsets).Select(meant => (meant, Id: ZoneAdvice.Suggest(meant.Text, Data)))
            .Where(one => one.Id is not null).ToList();

        Assert.InRange(advised.Count, 700, 1_400);
        Assert.All(advised, one => Assert.Equal(one.meant.Ms, Data.Find(one.Id!)!.SpanAt(Now).OffsetMs));
    }

    [Theory]
    [InlineData("W. Europe Standard Time", "Europe/Berlin")]
    [InlineData("pacific standard time", "America/Los_Angeles")]
    [InlineData(" europe/berlin\n", "Europe/Berlin")]
    [InlineData("UTC", "UTC")]
    public void A_Windows_id_or_another_spelling_is_stored_as_its_IANA_id(string zone, string stored) =>
        Assert.Equal((null, stored), (Check("@daily", zone), Data.Tidy(zone)));

    private static ErrorReply? Check(string cron, string zone = "UTC") =>
        TimingMapper.Check(new() { Cron = cron, TimeZone = zone }, Data, Now);

    private static string? Warn(string cron, CronDialect dialect = CronDialect.None) =>
        TimingWarnings.Of(new() { Cron = cron, Dialect = dialect }, Data, Now);
}
