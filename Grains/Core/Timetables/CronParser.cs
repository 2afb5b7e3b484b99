using System.Globalization;

namespace TimeMachine.Core.Timetables;

/// <summary>Parses one cron expression. It keeps the first error, and continues with valid substitutes.</summary>
internal sealed class CronParser(string text)
{
    private const string Order = "minute, hour, day of the month, month and day of the week";

    private static readonly Dictionary<string, string> Macros = new(StringComparer.OrdinalIgnoreCase)
    {
        ["@yearly"] = "0 0 1 1 *",
        ["@annually"] = "0 0 1 1 *",
        ["@monthly"] = "0 0 1 * *",
        ["@weekly"] = "0 0 * * 0",
        ["@daily"] = "0 0 * * *",
        ["@midnight"] = "0 0 * * *",
        ["@hourly"] = "0 * * * *",
    };

    private readonly CronDays _days = new();
    private int _at;
    private int _end;

    public CronError? Error { get; private set; }

    private char Peek => _at < _end ? char.ToUpperInvariant(text[_at]) : ' ';

    /// <returns>Null after an error.</returns>
    public CronExpression? Parse()
    {
        var fields = SplitFields();
        if (fields.Count > 0 && text[fields[0].Start] == '@')
        {
            return ParseMacro(fields[0].Start, fields[^1].End);
        }

        if (fields.Count is < 5 or > 6)
        {
            FailForCount(fields);
            return null;
        }

        var times = (
            fields.Count == 6 ? ParseField(fields[0], CronField.Second) : 1,
            ParseField(fields[^5], CronField.Minute),
            ParseField(fields[^4], CronField.Hour));
        _days.OfMonth = ParseField(fields[^3], CronField.DayOfMonth);
        var months = ParseField(fields[^2], CronField.Month);
        _days.OfWeek = ParseField(fields[^1], CronField.DayOfWeek);
        _days.IsEither = text[fields[^3].Start] is not ('*' or '?') && text[fields[^1].Start] is not ('*' or '?');
        var cron = new CronExpression(times, months, _days)
        {
            IsPeriodic = text.AsSpan(0, fields[^4].End).ContainsAny("*-/"),
        };
        if (Error is null && cron.Next(default) is null)
        {
            Fail(fields[^3].Start, fields[^3].End, "No such day exists in these months. L is the last day", "L");
        }

        return Error is null ? cron : null;
    }

    private static string Text(int number) => number.ToString(NumberFormatInfo.InvariantInfo);

    private List<(int Start, int End)> SplitFields()
    {
        var fields = new List<(int Start, int End)>(6);
        foreach (var range in text.AsSpan().SplitAny(' ', '\t'))
        {
            if (range.End.Value > range.Start.Value)
            {
                fields.Add((range.Start.Value, range.End.Value));
            }
        }

        return fields;
    }

    private CronExpression? ParseMacro(int start, int end)
    {
        var macro = text[start..end];
        if (Macros.TryGetValue(macro, out var expression))
        {
            return new CronParser(expression).Parse();
        }

        var problem = macro.StartsWith("@every", StringComparison.OrdinalIgnoreCase)
            ? "For a fixed interval, use every_ms instead of cron"
            : "The macros are @yearly, @monthly, @weekly, @daily and @hourly";
        Fail(start, end, problem, Spelling.Nearest(macro, Macros.Keys, editsMax: 2));
        return null;
    }

    private void FailForCount(List<(int Start, int End)> fields)
    {
        if (fields.Count > 6)
        {
            var problem = "An expression has at most six fields. Use start_at and end_at instead of a year, "
                + "and time_zone for a zone";
            Error = new CronError(fields[6].Start, fields[^1].End - fields[6].Start, problem, text[..fields[5].End]);
            return;
        }

        var stars = " * * * *"[..Math.Min(8, 2 * (5 - fields.Count))];
        var suggestion = fields.Count == 0 ? null : text.TrimEnd() + stars;
        Error = new CronError(text.Length, 0, $"An expression needs five fields: {Order}", suggestion);
    }

    private ulong ParseField((int Start, int End) place, CronField field)
    {
        (_at, _end) = place;
        var set = 0UL;
        do
        {
            set |= ParseItem(field);
        }
        while (Error is null && Take(','));

        if (_at < _end)
        {
            var problem = Peek is 'L' or 'W' or '#' or '?'
                ? $"{Peek} is not allowed at this place of the {field.Name}"
                : "Separate values with a comma, a range with - and a step with /";
            Fail(_at, _at + 1, problem, Peek is ';' or '|' ? "," : Peek is '\\' ? "/" : null);
        }

        return set;
    }

    private ulong ParseItem(CronField field)
    {
        var (isOfMonth, isOfWeek) = (field == CronField.DayOfMonth, field == CronField.DayOfWeek);
        if (Take('*') || ((isOfMonth || isOfWeek) && Take('?')))
        {
            return Range(field, field.Min, field.Max);
        }

        if (isOfMonth && Take('L'))
        {
            ParseLastDay();
            return 0;
        }

        var first = Value(field);
        if (isOfMonth && Take('W'))
        {
            _days.NearOfMonth |= 1UL << first;
            return 0;
        }

        if (isOfWeek && Peek is 'L' or '#')
        {
            var nth = text[_at++] == '#' ? Number("number after #", 1, 5) : 0;
            _days.NthOfWeek |= 1UL << ((7 * nth) + (first % 7));
            return 0;
        }

        return Range(field, first, Take('-') ? Value(field) : Peek == '/' ? field.Max : first);
    }

    /// <summary>Reads the rest of L, L-3, LW or L-3W.</summary>
    private void ParseLastDay()
    {
        var before = 1UL << (Take('-') ? Number("number after L-", 0, 30) : 0);
        if (Take('W'))
        {
            _days.NearBeforeLast |= before;
        }
        else
        {
            _days.BeforeLast |= before;
        }
    }

    /// <summary>Reads the step, if there is one. A range may wrap around, as in 22-2 or FRI-MON.</summary>
    private ulong Range(CronField field, int first, int last)
    {
        var step = Take('/') ? Step(field) : 1;
        var set = 0UL;
        for (var value = first; value <= (last < first ? last + field.Size : last); value += step)
        {
            set |= 1UL << (field.Min + ((value - field.Min) % field.Size));
        }

        return set;
    }

    private int Step(CronField field)
    {
        var start = _at;
        var step = Digits();
        if (step > field.Max)
        {
            var problem = $"A step starts again after the highest {field.Name}, so it must be at most "
                + $"{Text(field.Max)}. For a fixed interval, use every_ms instead of cron";
            Fail(start, _at, problem, null);
        }
        else if (step < 1)
        {
            Fail(start, _at, "A step must be a number of at least 1", "1");
        }

        return Math.Clamp(step, 1, field.Max);
    }

    private int Value(CronField field)
    {
        var start = _at;
        if (!char.IsAsciiLetter(Peek) || field.Names.Length == 0)
        {
            return Number(field.Name, field.Min, field.Max);
        }

        while (char.IsAsciiLetter(Peek))
        {
            _at++;
        }

        // FRIL is the last Friday.
        var word = text[start.._at].ToUpperInvariant();
        var length = word is [_, _, _, 'L'] && field == CronField.DayOfWeek ? 3 : word.Length;
        var index = Array.IndexOf(field.Names, word[..length]);
        _at = start + length;
        if (index < 0)
        {
            var problem = $"The names for the {field.Name} are {string.Join(", ", field.Names)}";
            Fail(start, _at, problem, Spelling.Nearest(word[..Math.Min(3, length)], field.Names, editsMax: 1));
        }

        return field.Min + Math.Max(0, index);
    }

    private int Number(string name, int min, int max)
    {
        var start = _at;
        var number = Digits();
        if (number < min || number > max)
        {
            var isOneOver = number == max + 1 && min == 0 && max is 23 or 59;
            var instead = isOneOver || number == 0 ? Text(min) : Peek == '?' ? "*" : null;
            var end = number < 0 ? Math.Min(_end, start + 1) : _at;
            Fail(start, end, $"The {name} must be a number from {Text(min)} to {Text(max)}", instead);
        }

        return Math.Clamp(number, min, max);
    }

    /// <returns>-1 if there is no digit.</returns>
    private int Digits()
    {
        const int NumberMax = 1_000_000;
        var number = -1;
        for (; char.IsAsciiDigit(Peek); _at++)
        {
            number = Math.Min(NumberMax, (10 * Math.Max(0, number)) + (Peek - '0'));
        }

        return number;
    }

    private bool Take(char sign)
    {
        var isThere = Peek == sign;
        _at += isThere ? 1 : 0;
        return isThere;
    }

    private void Fail(int start, int end, string problem, string? instead) => Error ??=
        new CronError(start, end - start, problem, instead is null ? null : text[..start] + instead + text[end..]);
}
