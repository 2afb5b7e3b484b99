using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Advice;

/// <summary>Finds the ways in which a valid timetable may surprise its author.</summary>
internal static class TimingWarnings
{
    /// <summary>Returns a few sentences for each of them; null if there is none.</summary>
    public static string? Of(Timetable timetable, ITimeZones zones, UnixMs now) => Join(
        timetable.ParseCron() is { } cron
            ? Join(
                CronNotes.Of(timetable)?.Readings is { } readings
                    ? $"This expression has several readings. {readings}"
                    : null,
                timetable.Dialect == CronDialect.Quartz ? JavaQuartzWarnings.Of(timetable.Cron, cron) : null,
                OfSkippedMonths(cron),
                OfUnevenStep(cron))
            : OfDrift(timetable, zones, now),
        OfFixedZone(timetable.Zone, zones, now));

    public static string? Join(params string?[] warnings) =>
        string.Join(' ', warnings.OfType<string>()) is { Length: > 0 } text ? text : null;

    /// <summary>EST looks like the time of New York, and Etc/GMT+2 is two hours behind UTC.</summary>
    public static string? OfFixedZone(string id, ITimeZones zones, UnixMs now) =>
        id is "EST" or "MST" or ['E', 't', 'c', '/', 'G', 'M', 'T', '+' or '-', not '0', ..]
        && zones.Find(id) is { } zone
            ? $"{id} is {ZoneAdvice.OffsetOf(zone, now)} all year. For summer time, use the zone of a city."
            : null;

    private static string? OfSkippedMonths(CronExpression cron)
    {
        var months = CronSets.ValuesOf(cron.Months).FindAll(month => CronSets.DaysOf(cron, month).Contains(0UL));
        if (months is [])
        {
            return null;
        }

        if (!CronSets.IsFull(cron.Days.OfWeek, CronField.DayOfWeek))
        {
            var fifth = CronSets.ValuesOf(cron.Days.NthOfWeek >> 35)
                .Select(static day => CronField.DayOfWeek.Names[day])
                .Select(static name => $"For the last {name}, write {CronField.Shorten(name)}L.");
            return Join("Months without such a day are skipped.", fifth.FirstOrDefault());
        }

        var leapYears = months is [2] && cron.Days.In(29, 0) != 0 ? ", except in leap years" : "";
        var last = cron.Days.NearOfMonth == 0 ? "L is the last day" : "LW is the last weekday";
        return $"This expression skips {CronSets.MonthsOf(months)}{leapYears}. {last} of every month. "
            + "An interval with the unit months uses the last day only where its own day is missing.";
    }

    private static string? OfUnevenStep(CronExpression cron)
    {
        if (cron.UnevenStep is not var (field, step))
        {
            return null;
        }

        var (set, period, even) = field == CronField.Second ? (cron.Seconds, "minute", $"every_ms {step * 1_000L}")
            : field == CronField.Minute ? (cron.Minutes, "hour", $"every_ms {step * 60_000L}")
            : field == CronField.Hour ? (cron.Hours, "day", $"every_ms {step * 3_600_000L}")
            : field == CronField.Month ? (cron.Months, "year", $"interval {step} with the unit months")
            : field.IsOfWeek ? (cron.Days.OfWeek, "week", $"interval {step} with the unit days or weeks")
            : (cron.Days.OfMonth, "month", $"interval {step} with the unit days");
        var values = CronSets.ValuesOf(set)
            .Select(value => field.IsOfWeek ? CronField.Shorten(field.Names[value]) : $"{value}");
        return $"The step {step} starts again in each {period}, so the {field.Name} is {string.Join(',', values)}."
            + (IsOnlyRule(cron, field, set, step) ? $" For equal distances, use {even}." : "");
    }

    /// <summary>An interval knows only its step, so it cannot replace an expression that has another rule.</summary>
    private static bool IsOnlyRule(CronExpression cron, CronField field, ulong set, int step)
    {
        var (day, otherDay) = field.IsOfWeek
            ? ((cron.Days.OfWeek, field), CronSets.IsFull(cron.Days.OfMonth, CronField.DayOfMonth))
            : ((cron.Days.OfMonth, CronField.DayOfMonth), CronSets.IsFull(cron.Days.OfWeek, CronField.DayOfWeek));
        List<(ulong Set, CronField Field)> fields =
        [
            (cron.Seconds, CronField.Second), (cron.Minutes, CronField.Minute), (cron.Hours, CronField.Hour), day,
            (cron.Months, CronField.Month),
        ];
        var (at, values) = (fields.FindIndex(other => other.Field == field), CronSets.ValuesOf(set));
        return otherDay && cron.Years is [] && values.TrueForAll(value => (value - values[0]) % step == 0)
            && fields[..at].TrueForAll(static smaller => ulong.IsPow2(smaller.Set))
            && fields[(at + 1)..].TrueForAll(static larger => CronSets.IsFull(larger.Set, larger.Field));
    }

    private static string? OfDrift(Timetable timetable, ITimeZones zones, UnixMs now)
    {
        var (dayCount, restMs) = Math.DivRem(timetable.EveryMs, LocalMs.MsPerDay);
        var drifts = dayCount is > 0 and <= CalendarInterval.CountMax && restMs == 0
            && zones.Find(timetable.Zone)?.SpanAt(now).End.Value < Timetable.TimeMsMax;
        return drifts
            ? $"every_ms ignores the zone, so the local time moves when the clocks in {timetable.Zone} change. "
                + $"To keep it, use interval {dayCount} with the unit days."
            : null;
    }
}
