using System.Text.Json.Nodes;
using TimeMachine.Api.Logging;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Shell;

/// <summary>Prints results: for people as tables, for programs as the JSON of the REST interface.</summary>
internal sealed class Output(Terminal terminal, string format, ListView view)
{
    public const string Table = "table";
    public const string Json = "json";
    public const string Ndjson = "ndjson";
    public const string Csv = "csv";

    public const string TableAdvice =
        "The file is a table for people, which lacks some fields. Write the list with --output json or --output csv.";

    /// <summary>A column that is computed from the last attempt of a job, or the last error of a route.</summary>
    public const string LastError = "last_error";

    private const int RowsPerTable = 10_000;

    private readonly CsvOutput? _csv = format == Csv ? new(terminal.Out, isShown: terminal.Width is not null) : null;

    public string Format => format;

    public bool IsTable => format == Table;

    public bool HasRows => format is Table or Csv;

    /// <summary>Whether a text begins like the table of a list.</summary>
    public static bool IsTableHeader(string text) => text.Split("  ", 2) is ["ID" or "DB" or "COLLECTION", _];

    /// <summary>Replaces tabs and line ends by spaces, and escapes other control characters and invisible ones, so that
    /// data can neither command the terminal nor reorder a line.</summary>
    public static string Printable(string text) => WithoutControls(PrintableText.Escape(text));

    public static string WithoutControls(string text) =>
        string.Concat(text.Select(static character => char.IsControl(character) ? ' ' : character));

    public static string TextOfTime(long ms) => DateTimeOffset.FromUnixTimeMilliseconds(ms)
        .ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);

    public static JsonElement ElementOf(JsonObject value) =>
        JsonSerializer.SerializeToElement(value, CliJson.Default.JsonObject);

    /// <summary>Prints a sentence for people, or the same result as JSON.</summary>
    public void WriteResult(string sentence, JsonElement value)
    {
        if (_csv is not null)
        {
            _csv.WriteObject(value);
            return;
        }

        terminal.Out.WriteLine(IsTable ? Printable(sentence) : LineOf(value));
    }

    public void WriteObject(JsonElement value)
    {
        if (_csv is not null)
        {
            _csv.WriteObject(value);
            return;
        }

        if (!IsTable)
        {
            terminal.Out.WriteLine(format == Json ? JsonOf(value) : LineOf(value));
            return;
        }

        // These fields of a change matter only to programs.
        var rows = Cells.FieldsOf(value, "")
            .Where(static row => row is not (["status", "ok"] or ["offset", _] or ["created", "false"]))
            .Select(static row => (string[])[Words.OfField(row[0]), Words.OfValue(row[0], row[1])]);
        new TextTable([.. rows]).WriteTo(terminal.Out);
    }

    /// <summary>Prints a document piece by piece: as YAML for people, or else as JSON.</summary>
    public void WriteTree(JsonTree tree)
    {
        var pieces = IsTable ? YamlOutput.PiecesOf(tree) : tree.Pieces(depth: 0).Select(PrintableText.Escape)
            .Select(piece => format == Json ? piece : InOneLine(piece)).Append(terminal.Out.NewLine);
        foreach (var piece in pieces)
        {
            terminal.Out.Write(piece);
        }
    }

    /// <summary>Prints a list. <see cref="Cells.Find"/> describes the names of columns.</summary>
    /// <returns>The number of items.</returns>
    public Task<int> WriteListAsync(IAsyncEnumerable<JsonElement> items, params string[] columns) =>
        !HasRows ? WriteJsonAsync(items)
        : view.IdField is { } id ? WriteIdsAsync(items, id)
        : _csv is not null ? _csv.WriteListAsync(NoteEmptyColumnsAsync(items), view.Columns)
        : WriteTableAsync(NoteEmptyColumnsAsync(items), view.Columns ?? columns);

    public Task<int> WriteListAsync(JsonElement array, params string[] columns) =>
        WriteListAsync(array.EnumerateArray().ToAsyncEnumerable(), columns);

    public static bool IsTime(string name) => name is "trigger_time" or "nominal_time" or "at" or [.., '_', 'a', 't']
        or "from" or "due_from" or "due_to" or "finished_from" or "finished_to" or "overdue_since"
        or "waiting_since";

    private static string JsonOf(JsonElement value) => PrintableText.Escape(value.GetRawText());

    private static string LineOf(JsonElement value) => InOneLine(JsonOf(value));

    // JSON has line breaks only between its tokens.
    private static string InOneLine(string json) => json.Replace('\r', ' ').Replace('\n', ' ');

    private async Task<int> WriteJsonAsync(IAsyncEnumerable<JsonElement> items)
    {
        var count = 0;
        await foreach (var item in items)
        {
            await terminal.Out.WriteLineAsync((format == Ndjson ? "" : count == 0 ? "[" : ",") + LineOf(item));
            count++;
        }

        if (format == Json)
        {
            await terminal.Out.WriteLineAsync(count == 0 ? "[]" : "]");
        }

        return count;
    }

    private async Task<int> WriteIdsAsync(IAsyncEnumerable<JsonElement> items, string field)
    {
        var count = 0;
        await foreach (var id in items.Select(item => $"{item.GetProperty(field)}"))
        {
            // A script needs the exact id for its next command. Valid ids have no control characters.
            await terminal.Out.WriteLineAsync(terminal.Width is null ? WithoutControls(id) : Printable(id));
            count++;
        }

        return count;
    }

    private async Task<int> WriteTableAsync(IAsyncEnumerable<JsonElement> items, string[] columns)
    {
        var (count, isShortened) = (0, false);
        var header = Array.ConvertAll(columns, static column => Printable(Words.OfField(column).ToUpperInvariant()));
        var rows = items.Select(
            item => Array.ConvertAll(columns, column => Words.OfValue(column, Cells.Of(item, column))));
        await foreach (var part in rows.Chunk(RowsPerTable).DefaultIfEmpty([]))
        {
            // A fitted part may have other columns than the one before it, so it repeats the header.
            var table = new TextTable(count == 0 || view.Width is not null ? [header, .. part] : part);
            isShortened |= view.Width is { } width && table.Fit(width, keepsColumns: view.Columns is not null);
            table.WriteTo(terminal.Out);
            count += part.Length;
        }

        if (isShortened)
        {
            await terminal.Error.WriteLineAsync("The table was shortened to fit. Use --columns or --wide to see more.");
        }

        return count;
    }

    /// <summary>Most fields are optional, so a column without values is not an error. It may still be misspelled.
    /// </summary>
    private async IAsyncEnumerable<JsonElement> NoteEmptyColumnsAsync(IAsyncEnumerable<JsonElement> items)
    {
        List<string> empty = [.. view.Columns?.Except([LastError]) ?? []];
        string? fields = null;
        await foreach (var item in items)
        {
            fields ??= string.Join(", ", item.EnumerateObject().Select(static field => field.Name));
            empty.RemoveAll(column => Cells.Find(item, column) is not null);
            yield return item;
        }

        if (empty.Count > 0 && fields is not null)
        {
            await terminal.Error.WriteLineAsync(
                Printable($"No item has {string.Join(" or ", empty)}. The first one has these fields: {fields}."));
        }
    }
}
