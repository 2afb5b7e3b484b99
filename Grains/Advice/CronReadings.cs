using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Advice;

/// <summary>Explains an expression without a dialect on which the dialects differ.</summary>
internal static class CronReadings
{
    public static bool Differ(Timetable timetable) =>
        timetable is { Dialect: CronDialect.None, Cron.Length: > 0 } && CronText.Dissenting(timetable.Cron) is not [];

    /// <summary>Returns a sentence for each reading, with a form that has only that reading; null if all agree.
    /// </summary>
    public static string? Of(Timetable timetable)
    {
        if (!Differ(timetable))
        {
            return null;
        }

        var text = timetable.Cron;
        var others = CronText.Dissenting(text).GroupBy(dialect => DescriptionOf(text, dialect)).Select(same =>
            $"With the dialect {CronSets.ListOf(same.Select(CronText.NameOf), "or")}, it runs {same.Key}"
            + $"{PlainFormOf(text, same.First())}.");
        var own = PlainFormOf(text, CronDialect.None) ?? DialectFormOf(text);
        return $"By the default rules, it runs {DescriptionOf(text, CronDialect.None)}{own}. "
            + string.Join(' ', others);
    }

    private static string DescriptionOf(string text, CronDialect dialect) =>
        CronDescription.Of(CronText.Parse(text, dialect)!);

    private static string? PlainFormOf(string text, CronDialect dialect) =>
        CronText.Translate(text, dialect) is { } form && CronText.Dissenting(form) is []
            ? $": for that, write '{form}'"
            : null;

    /// <summary>Finds a dialect with the default reading, if necessary with named weekdays, and with or without
    /// the seconds.</summary>
    private static string DialectFormOf(string text)
    {
        var cron = CronText.Parse(text, CronDialect.None)!;
        var named = CronText.Translate(text, CronDialect.None) ?? text;
        var forms = from form in (string[])[text, named, $"0 {named}", string.Join(' ', CronText.FieldsOf(text)[^5..])]
                    from dialect in Enum.GetValues<CronDialect>().Skip(1)
                    where CronText.Parse(form, dialect) is { } read && CronText.AreSame(read, cron)
                    select $": for that, {(form == text ? "" : $"write '{form}' and ")}set the dialect "
                        + CronText.NameOf(dialect);
        return forms.FirstOrDefault(": for that, use one schedule for each of the two day fields");
    }
}
