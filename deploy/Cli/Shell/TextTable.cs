using System.Text.RegularExpressions;
using Spectre.Console;

namespace TimeMachine.Cli.Shell;

/// <summary>Aligns rows of printable text, and can shorten them to the width of a terminal.</summary>
internal sealed partial class TextTable(IReadOnlyList<string[]> rows)
{
    private const string Gap = "  ";
    private const string CutMark = "...";
    private const int TextWidthMin = 12;
    private const int ReasonWidthMin = 30;
    private const int MessageWidthMin = 20;

    /// <summary>A UUID stays whole, so that it can be copied.</summary>
    private const int IdWidthMin = 36;

    private readonly List<Column> _columns =
        [.. Enumerable.Range(0, rows.Count == 0 ? 0 : rows[0].Length).Select(index => new Column(rows, index))];

    [GeneratedRegex(@"\A(-?[0-9]*( \(.{1,24}\))?|[0-9-]{10}T[0-9:.+Z-]{5,20})\z")]
    private static partial Regex NumberOrTime { get; }

    /// <summary>Removes columns until the others can fit, then cuts the widest texts. The first row is the header.
    /// Numbers and times are never cut.</summary>
    /// <returns>Whether a value was cut or left out.</returns>
    public bool Fit(int width, bool keepsColumns)
    {
        var isShortened = false;
        if (!keepsColumns)
        {
            // The id names a row, or else the first column does. The result of an attempt also stays.
            var name = _columns.Find(column => rows[0][column.Index] is "ID" or "JOB.ID") ?? _columns[0];
            var others = _columns.Where(one => one != name && rows[0][one.Index] is not ("STATUS" or "ERROR"));
            foreach (var column in others.Reverse().OrderBy(static column => column.Importance).ToList())
            {
                if (Total(other => column.IsEmpty ? other.Width : other.WidthMin) > width)
                {
                    isShortened |= _columns.Remove(column) && !column.IsEmpty;
                }
            }
        }

        // The highest limit that fits leaves the most text.
        var limit = Enumerable.Range(1, width).LastOrDefault(most => Total(column => column.Within(most)) <= width);
        foreach (var column in _columns)
        {
            isShortened |= column.Within(limit) < column.Width;
            column.Width = column.Within(limit);
        }

        return isShortened;
    }

    public void WriteTo(TextWriter writer)
    {
        foreach (var row in rows)
        {
            var cells = _columns.Select(column => Resize(row[column.Index], column.Width));
            writer.WriteLine(string.Join(Gap, cells).TrimEnd());
        }
    }

    private int Total(Func<Column, int> widthOf) => _columns.Sum(widthOf) + (Gap.Length * (_columns.Count - 1));

    private static string Resize(string text, int width)
    {
        if (WidthOf(text) > width)
        {
            var used = CutMark.Length;
            text = string.Concat(CharactersOf(text).TakeWhile(next => (used += WidthOf(next)) <= width)) + CutMark;
        }

        return text + new string(' ', width - WidthOf(text));
    }

    /// <summary>A character takes up to two cells, however many code points it has.</summary>
    private static int WidthOf(string text) => System.Text.Ascii.IsValid(text)
        ? text.Length
        : CharactersOf(text).Sum(static character => Math.Clamp(character.GetCellWidth(), 0, 2));

    private static IEnumerable<string> CharactersOf(string text)
    {
        for (var characters = StringInfo.GetTextElementEnumerator(text); characters.MoveNext();)
        {
            yield return characters.GetTextElement();
        }
    }

    private sealed class Column
    {
        public Column(IReadOnlyList<string[]> rows, int index)
        {
            var (title, cells) = (rows[0][index], rows.Skip(1).Select(row => row[index]));
            var (isId, isReason) = (title is "ID" or "JOB.ID", title is "LAST_ERROR" or "MESSAGE" or "REASON");
            (Index, Width) = (index, rows.Max(row => WidthOf(row[index])));
            IsEmpty = cells.All(static cell => cell == Cells.Absent);
            Importance = IsEmpty ? 0
                : isId ? 5
                : title is "STATE" or "FAILED" ? 4
                : isReason ? 3
                : cells.All(static cell => cell == "0") ? 1 : 2;
            var textMin = title == "LAST_ERROR" ? ReasonWidthMin : isReason ? MessageWidthMin : TextWidthMin;
            var useful = Math.Max(title.Length, isId ? IdWidthMin : textMin);
            WidthMin = !isId && cells.All(NumberOrTime.IsMatch) ? Width : Math.Min(Width, useful);
        }

        public int Index { get; }

        public int Width { get; set; }

        public int WidthMin { get; }

        public bool IsEmpty { get; }

        /// <summary>Columns are removed in this order, and from the right among equals.</summary>
        public int Importance { get; }

        public int Within(int limit) => Math.Clamp(limit, WidthMin, Width);
    }
}
