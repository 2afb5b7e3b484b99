using System.Globalization;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Tests.TimeZones;

/// <summary>Compares local times with each system's library, or with its documentation. CRON_EXPRESSIONS=2000 selects
/// the long form.</summary>
public sealed class DialectTests
{
    /// <summary>NCrontab stands in for cron. It gets only one restricted day field, because it requires both.
    /// </summary>
    [Theory]
    [InlineData(CronDialect.Quartz)]
    [InlineData(CronDialect.Hangfire)]
    [InlineData(CronDialect.Crontab)]
    public void Generated_expressions_have_the_times_of_the_library(CronDialect dialect)
    {
        var (draws, differences, timeCount) = (new CronDraws(), new List<string>(), 0);
        for (var i = 0; i < 15 * CronComparisonTests.ExpressionCount; i++)
        {
            var (text, after) = (draws.Next(dialect), draws.NextStart());

            var actual = CronDraws.TimesOf(text, dialect, after);

            var expected = CronDraws.TimesOf(LibraryOf(text, dialect), after);
            differences.AddRange(expected.Append(default).Zip(actual.Append(default))
                .Where(pair => pair.First != pair.Second).Take(1)
                .Select(pair => $"'{text}' after {after:s}: {pair.First:s} there, {pair.Second:s} here"));
            timeCount += actual.Count;
        }

        Assert.True(differences is [], $"{differences.Count} differ:\n{string.Join('\n', differences.Take(30))}");
        Assert.InRange(timeCount, 450 * CronComparisonTests.ExpressionCount, int.MaxValue);
    }

    /// <summary>The times follow Friday, 1 January 2027, 12:00.</summary>
    [Theory]
    [InlineData(CronDialect.Aws, "0 10 * * ? *", "01-02 10:00, 01-03 10:00")]
    [InlineData(CronDialect.Aws, "cron(15 12 * * ? *)", "01-01 12:15, 01-02 12:15")]
    [InlineData(CronDialect.Aws, "0 18 ? * MON-FRI *", "01-01 18:00, 01-04 18:00")]
    [InlineData(CronDialect.Aws, "0 8 1 * ? *", "02-01 08:00, 03-01 08:00")]
    [InlineData(CronDialect.Aws, "1/10 * * * ? *", "01-01 12:01, 01-01 12:11")]
    [InlineData(CronDialect.Aws, "0/30 20-2 ? * MON-FRI *", "01-01 20:00, 01-01 20:30")]
    [InlineData(CronDialect.Aws, "0 9 ? * 3#2 *", "01-12 09:00, 02-09 09:00")]
    [InlineData(CronDialect.Aws, "0 9 3W * ? *", "01-04 09:00, 02-03 09:00")]
    [InlineData(CronDialect.Aws, "0 9 ? * L *", "01-02 09:00, 01-09 09:00")]
    [InlineData(CronDialect.Aws, "15 10 ? * 6L 2026-2027", "01-29 10:15, 02-26 10:15")]
    [InlineData(CronDialect.Aws, "15 10 ? * 6L 2019-2022", "")]
    [InlineData(CronDialect.Spring, "0 0 6,19 * * *", "01-01 19:00, 01-02 06:00")]
    [InlineData(CronDialect.Spring, "0 0/30 8-10 * * *", "01-02 08:00, 01-02 08:30")]
    [InlineData(CronDialect.Spring, "0 0 9-17 * * MON-FRI", "01-01 13:00, 01-01 14:00")]
    [InlineData(CronDialect.Spring, "0 0 0 25 12 ?", "12-25 00:00")]
    [InlineData(CronDialect.Spring, "0 0 0 L-3 * *", "01-28 00:00, 02-25 00:00")]
    [InlineData(CronDialect.Spring, "0 0 0 1W 5 *", "05-03 00:00")]
    [InlineData(CronDialect.Spring, "0 0 0 LW * *", "01-29 00:00, 02-26 00:00")]
    [InlineData(CronDialect.Spring, "0 0 0 * * 5L", "01-29 00:00, 02-26 00:00")]
    [InlineData(CronDialect.Spring, "0 0 0 * * THUL", "01-28 00:00, 02-25 00:00")]
    [InlineData(CronDialect.Spring, "0 0 0 ? * 5#2", "01-08 00:00, 02-12 00:00")]
    [InlineData(CronDialect.Spring, "0 0 0 ? * MON#1", "01-04 00:00, 02-01 00:00")]
    [InlineData(CronDialect.Spring, "0 0 9 1-7 * MON", "01-04 09:00, 02-01 09:00")]
    [InlineData(CronDialect.Spring, "0 0 9 * * */2", "01-03 09:00, 01-04 09:00, 01-06 09:00")]
    [InlineData(CronDialect.Spring, "0 0 9 * * SUN-MON", "01-03 09:00, 01-04 09:00, 01-10 09:00")]
    [InlineData(CronDialect.Crontab, "30 4 1,10 * 5", "01-08 04:30, 01-10 04:30, 01-15 04:30")]
    [InlineData(CronDialect.Crontab, "0 0 */2 * sun", "01-03 00:00, 01-17 00:00")]
    [InlineData(CronDialect.Crontab, "0 9 * * 7", "01-03 09:00")]
    [InlineData(CronDialect.Crontab, "*/90 * * * *", "01-01 13:00, 01-01 14:00")]
    [InlineData(CronDialect.Hangfire, "@every_minute", "01-01 12:01, 01-01 12:02")]
    [InlineData(CronDialect.Quartz, "0 0 12 ? * 2-6", "01-04 12:00, 01-05 12:00")]
    [InlineData(CronDialect.None, "0 0 12 ? * 2-6", "01-02 12:00, 01-05 12:00")]
    public void An_expression_has_the_times_that_its_system_describes(CronDialect dialect, string text, string expected)
    {
        var times = CronDraws.TimesOf(text, dialect, new DateTime(2027, 1, 1, 12, 0, 0), expected.Split(',').Length);

        Assert.NotNull(CronExpression.Parse(text, dialect, out _));
        Assert.Equal(
            expected, string.Join(", ", times.Select(at => at.ToString("MM-dd HH:mm", CultureInfo.InvariantCulture))));
    }

    [Theory]
    [InlineData(CronDialect.Aws, "0 12 * * * *", "needs a ?")]
    [InlineData(CronDialect.Aws, "0 12 * * ? 2200", "1970 to 2199")]
    [InlineData(CronDialect.Quartz, "0 0 12 ? * 0", "1 to 7")]
    [InlineData(CronDialect.Quartz, "0 0 12 ? * MON/2", "interval")]
    [InlineData(CronDialect.Quartz, "0 0 12 * * ? 2030-2028", "ascend")]
    [InlineData(CronDialect.Spring, "0 12 * * *", "six fields")]
    [InlineData(CronDialect.Crontab, "0 0 12 * * *", "five fields")]
    [InlineData(CronDialect.Crontab, "0 9 * * 1/2", "List the days")]
    [InlineData(CronDialect.Crontab, "0 22-2 * * *", "ascend")]
    public void An_expression_without_a_meaning_in_its_system_is_refused(CronDialect dialect, string text, string cause)
    {
        Assert.Null(CronExpression.Parse(text, dialect, out var error));
        Assert.Contains(cause, error!.Problem, StringComparison.Ordinal);
    }

    private static Func<DateTime, DateTime?> LibraryOf(string text, CronDialect dialect)
    {
        if (dialect == CronDialect.Quartz)
        {
            var quartz = new Quartz.CronExpression(text, TimeZoneInfo.Utc);
            return after => quartz.GetNextValidTimeAfter(after)?.UtcDateTime;
        }

        if (dialect == CronDialect.Hangfire)
        {
            var format = text.Split(' ').Length == 6 ? Cronos.CronFormat.IncludeSeconds : Cronos.CronFormat.Standard;
            var cronos = Cronos.CronExpression.Parse(text, format);
            return after => cronos.GetNextOccurrence(after);
        }

        var crontab = NCrontab.CrontabSchedule.Parse(text);
        return after => crontab.GetNextOccurrence(after);
    }
}
