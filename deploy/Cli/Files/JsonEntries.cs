using System.Text;

namespace TimeMachine.Cli.Files;

/// <summary>Reads the objects of JSON Lines, of arrays, or of pages of the REST interface, one at a time.</summary>
internal sealed class JsonEntries(StrictReader reader)
{
    private readonly StringBuilder _text = new();
    private int _line = 1;
    private bool _hasFurtherPages;

    private static Entry MissingPages => Entry.Unreadable(
        "the last page",
        "It has a cursor to further pages, whose items are missing. The list commands of tm write all pages with "
            + "--output json. To use only these pages, set the cursor to null.");

    /// <summary>Returns whether a file starts like JSON. A bracket alone may also begin the title of a CSV file.
    /// </summary>
    public static bool IsJson(string start) => start is ['{', ..] or ['['] or ['[', '{' or ']' or '[' or '"', ..];

    /// <summary>Whether a JSON file has one object on each line.</summary>
    public static bool HasLines(TextFile file)
    {
        if (file.ReadStart() is not ['{', ..])
        {
            return false;
        }

        using var reader = file.Read();
        return reader.Lines().First().Text.TrimEnd()[^1] is not ('{' or '[' or ',');
    }

    public IEnumerable<Entry> ReadLines()
    {
        var entries = reader.Lines().SelectMany(line => line.Text.TrimStart()[0] == '{'
            ? Parse(line.Text, line.Number, item: "")
            : [Entry.Unreadable($"line {line.Number}", "Each line must be one JSON object.")]);
        foreach (var entry in entries)
        {
            yield return entry;
        }

        if (_hasFurtherPages)
        {
            yield return MissingPages;
        }
    }

    /// <summary>Reads objects that may span lines, inside arrays or one after another.</summary>
    /// <exception cref="InvalidDataException">The start of the next object cannot be found.</exception>
    public IEnumerable<Entry> ReadAll()
    {
        var (isInArray, count) = (false, 0);
        while (Next() is { } next)
        {
            if (next == '{')
            {
                var line = _line;
                foreach (var entry in Parse(ReadObject(), line, isInArray ? $", item {++count}" : ""))
                {
                    yield return entry;
                }
            }
            else if (next == (isInArray ? ']' : '['))
            {
                isInArray = !isInArray;
            }
            else if (!char.IsWhiteSpace(next) && next is not (',' or '\uFEFF'))
            {
                throw new InvalidDataException($"line {_line}: Each item must be a JSON object, in braces."
                    + (next is '/' or '#' ? " Comments are not allowed." : ""));
            }
        }

        if (isInArray)
        {
            throw new InvalidDataException($"line {_line}: The array has no closing bracket. Is the file complete?");
        }

        if (_hasFurtherPages)
        {
            yield return MissingPages;
        }
    }

    private IEnumerable<Entry> Parse(string json, int line, string item)
    {
        try
        {
            var fields = JsonText.FieldsOf(json);
            var items = ItemsOfPage(fields);
            if (items is not null)
            {
                _hasFurtherPages = fields["cursor"] != "null";
            }

            return items is not null
                ? items.Select((one, index) => EntryOf($"line {line}, item {index + 1}", one))
                : [new Entry($"line {line}{item}", fields)];
        }
        catch (JsonException error)
        {
            return [Entry.Unreadable($"line {line + error.LineNumber}{item}", JsonText.Explain(json, error))];
        }
        catch (FormatException error)
        {
            return [Entry.Unreadable($"line {line}{item}", error.Message)];
        }
    }

    private static IEnumerable<string>? ItemsOfPage(Dictionary<string, string> fields) =>
        fields.Count == 2 && fields.ContainsKey("cursor")
        && fields.Values.FirstOrDefault(static value => value[0] == '[') is { } items
            ? JsonText.ItemsOf(items)
            : null;

    private static Entry EntryOf(string place, string item)
    {
        try
        {
            return item[0] == '{'
                ? new Entry(place, JsonText.FieldsOf(item))
                : Entry.Unreadable(place, "Each item must be a JSON object, in braces.");
        }
        catch (FormatException error)
        {
            return Entry.Unreadable(place, error.Message);
        }
    }

    /// <summary>Only finds the end of an object. The parser then checks it. The serializer can read an array in parts
    /// too, but does not report the lines of its items.</summary>
    private string ReadObject()
    {
        reader.BeginRecord(_line);
        _text.Clear().Append('{');
        var (depth, isInString, isEscaped) = (1, false, false);
        while (depth > 0 && Next() is { } next)
        {
            _text.Append(next);
            isInString = next != '\n' && (isInString ^ (next == '"' && !isEscaped));
            isEscaped = next == '\\' && !isEscaped;
            depth += isInString ? 0 : next == '{' ? 1 : next == '}' ? -1 : 0;
        }

        return _text.ToString();
    }

    private char? Next()
    {
        var next = reader.Read();
        _line += next == '\n' || (next == '\r' && reader.Peek() != '\n') ? 1 : 0;
        return next < 0 ? null : (char)next;
    }
}
