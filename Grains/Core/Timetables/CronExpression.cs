using System.Diagnostics.CodeAnalysis;
using System.Numerics;

namespace TimeMachine.Core.Timetables;

/// <summary>A parsed cron expression. It matches local times, and knows nothing of time zones.</summary>
/// <remarks>Syntax: docs/schedules.md. Each set is a mask with one bit for each value.</remarks>
public sealed class CronExpression
{
    private const int LastYear = 2400;
    private const int SecondsPerDay = 86_400;
    private readonly ulong _seconds;
    private readonly ulong _minutes;
    private readonly ulong _hours;
    private readonly ulong _months;
    private readonly CronDays _days;

    internal CronExpression((ulong Seconds, ulong Minutes, ulong Hours) times, ulong months, CronDays days) =>
        ((_seconds, _minutes, _hours), _months, _days) = (times, months, days);

    /// <summary>Whether the second, minute or hour has a star, a range or a step. Such an expression also matches
    /// in the second pass of a repeated hour.</summary>
    public bool IsPeriodic { get; internal init; }

    /// <summary>Parses five fields, six fields with the second first, or a macro such as @daily.</summary>
    /// <returns>False if the text is invalid, or matches no day.</returns>
    public static bool TryParse(
        string text, [NotNullWhen(true)] out CronExpression? cron, [NotNullWhen(false)] out CronError? error)
    {
        var parser = new CronParser(text);
        (cron, error) = (parser.Parse(), parser.Error);
        return cron is not null;
    }

    /// <summary>Returns the first match at or after a local time; null if there is none before the year 2400.</summary>
    public LocalMs? Next(LocalMs from)
    {
        var start = new LocalMs((Math.Max(0, from.Value) + 999) / 1_000 * 1_000);
        var day = NextDay(start.Day);
        var second = day == start.Day ? NextSecond(SecondOf(start)) : NextSecond(0);
        if (second < 0)
        {
            (day, second) = (NextDay(start.Day + 1), NextSecond(0));
        }

        return day < 0 ? null : new LocalMs(LocalMs.StartOf(day).Value + (second * 1_000L));
    }

    /// <summary>Counts the matches after a match, up to and including a later time of the same day.</summary>
    /// <returns>Their number, and the last one; <paramref name="match"/> if there is none.</returns>
    internal (int Count, LocalMs Last) CountOnSameDay(LocalMs match, LocalMs until)
    {
        var (before, all) = (CountUpTo(SecondOf(match)), CountUpTo(SecondOf(until)));
        var (perMinute, minuteCount) = (BitOperations.PopCount(_seconds), BitOperations.PopCount(_minutes));
        var (minutes, second) = Math.DivRem(all - 1, perMinute);
        var (hour, minute) = Math.DivRem(minutes, minuteCount);
        var last = (Nth(_hours, hour) * 3_600) + (Nth(_minutes, minute) * 60) + Nth(_seconds, second);
        return (all - before, new LocalMs(LocalMs.StartOf(match.Day).Value + (last * 1_000L)));
    }

    private static int SecondOf(LocalMs time) => (int)(time.Value / 1_000 % SecondsPerDay);

    private static bool Has(ulong set, int value) => ((set >> value) & 1) != 0;

    private static int CountBelow(ulong set, int value) => BitOperations.PopCount(set & ((1UL << value) - 1));

    /// <summary>Returns the lowest member at or above a value; 64 if there is none.</summary>
    private static int FirstFrom(ulong set, int value) => BitOperations.TrailingZeroCount(set >> value << value);

    private static int Nth(ulong set, int index)
    {
        for (; index > 0; index--)
        {
            set &= set - 1;
        }

        return BitOperations.TrailingZeroCount(set);
    }

    private int CountUpTo(int secondOfDay)
    {
        var (hour, minute, second) = (secondOfDay / 3_600, secondOfDay / 60 % 60, secondOfDay % 60);
        var minuteCount = (CountBelow(_hours, hour) * BitOperations.PopCount(_minutes))
            + (Has(_hours, hour) ? CountBelow(_minutes, minute) : 0);
        var secondCount = Has(_hours, hour) && Has(_minutes, minute) ? CountBelow(_seconds, second + 1) : 0;
        return (minuteCount * BitOperations.PopCount(_seconds)) + secondCount;
    }

    /// <summary>Returns the first matching second of a day at or after a given one; -1 if there is none.</summary>
    private int NextSecond(int from)
    {
        var (hour, minute) = (from / 3_600, from / 60 % 60);
        if (Has(_hours, hour) && Has(_minutes, minute) && FirstFrom(_seconds, from % 60) is < 60 and var second)
        {
            return (hour * 3_600) + (minute * 60) + second;
        }

        if (Has(_hours, hour) && FirstFrom(_minutes, minute + 1) is < 60 and var laterMinute)
        {
            return (hour * 3_600) + (laterMinute * 60) + FirstFrom(_seconds, 0);
        }

        return FirstFrom(_hours, hour + 1) is < 24 and var laterHour
            ? (laterHour * 3_600) + (FirstFrom(_minutes, 0) * 60) + FirstFrom(_seconds, 0)
            : -1;
    }

    /// <summary>Returns the first matching day at or after a given one, both in days since 1970; -1 for none.</summary>
    private int NextDay(int from)
    {
        var (year, month, day) = DateOnly.FromDateTime(LocalMs.StartOf(from).ToDateTime());
        for (; year < LastYear; (year, month, day) = month == 12 ? (year + 1, 1, 1) : (year, month + 1, 1))
        {
            if (Has(_months, month) && FirstFrom(_days.In(year, month), day) is <= 31 and var found)
            {
                return LocalMs.Of(new DateTime(year, month, found)).Day;
            }
        }

        return -1;
    }
}
