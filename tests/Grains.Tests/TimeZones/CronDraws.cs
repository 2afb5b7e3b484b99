using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Tests.TimeZones;

/// <summary>Draws expressions in the syntax of a dialect, and computes their times.</summary>
internal sealed class CronDraws
{
    private readonly Random _random = new(1);

    /// <summary>Returns the product's first times before the year 2090.</summary>
    public static List<DateTime> TimesOf(string text, CronDialect dialect, DateTime after, int count = 40)
    {
        var cron = CronExpression.Parse(text, dialect, out _);
        return TimesOf(time => cron?.Next(LocalMs.Of(time.AddSeconds(1)))?.ToDateTime(), after, count);
    }

    public static List<DateTime> TimesOf(Func<DateTime, DateTime?> next, DateTime after, int count = 40)
    {
        var times = new List<DateTime>();
        while (times.Count < count && next(DateTime.SpecifyKind(after, DateTimeKind.Utc)) is { Year: < 2090 } time)
        {
            times.Add(after = time);
        }

        return times;
    }

    public DateTime NextStart() => new DateTime(2027, 1, 1).AddSeconds(_random.Next(100_000_000));

    public string Next(CronDialect dialect)
    {
        var (isPlain, isFromOne) = (dialect == CronDialect.Crontab, dialect is CronDialect.Quartz or CronDialect.Aws);
        var (day, weekday) = (_random.Next(1, 32), _random.Next(1, 8));
        var ofMonth = Field(1, 31, isPlain);
        var ofWeek = Pick(Field(isFromOne ? 1 : 0, isPlain ? 6 : 7, isPlain), Pick("MON-FRI", "sat,sun"));
        if (isPlain)
        {
            ofWeek = ofWeek is [not '*', '/', _] ? ofWeek.Insert(1, "-6") : ofWeek;
        }
        else
        {
            ofMonth = Pick(ofMonth, Pick("L", "LW", $"L-{day % 28}", $"{day}W", "31W", $"L-{day % 20}W"));
            var special = Pick($"{weekday}L", $"{weekday}#{1 + (day % 5)}", isFromOne ? "L" : "FRI-MON");
            ofWeek = Pick(ofWeek, ofWeek, special);
        }

        var month = Pick("*", "*", "JAN-MAR", "12," + Field(1, 11, true).Replace("*", "1-12"), "*/5");
        var any = isPlain ? "*" : "?";
        var days = Pick($"{ofMonth} {month} {any}", $"{any} {month} {ofWeek}");
        days = isPlain || dialect == CronDialect.Aws ? days : Pick(days, days, $"{ofMonth} {month} {ofWeek}");
        var five = $"{Pick("15 10", "0 0", $"{Field(0, 59, isPlain)} {Field(0, 23, isPlain)}")} {days}";
        var (six, year) = ($"{Pick("0", "0", "30", Field(0, 59, isPlain))} {five}", Pick("*", Field(2027, 2040, true)));
        return dialect switch
        {
            CronDialect.Crontab => five,
            CronDialect.Quartz => Pick(six, $"{six} {year}"),
            CronDialect.Aws => $"{five} {year}",
            _ => Pick(five, six),
        };
    }

    public string Pick(params string[] choices) => choices[_random.Next(choices.Length)];

    private string Field(int min, int max, bool ascends)
    {
        var (low, step) = (_random.Next(min, max), _random.Next(2, max - min));
        var high = _random.Next(low + 1, max + 1);
        var range = ascends ? $"{low}-{high}" : Pick($"{low}-{high}", $"{high}-{low}");
        return Pick("*", $"{high}", $"{low},{high}", range, $"*/{step}", $"{range}/{step}", $"{low}/{step}");
    }
}
