using CsvHelper;
using CsvHelper.Configuration;
using TimeMachine.Api.Logging;

namespace TimeMachine.Cli.Files;

/// <summary>Prints objects as CSV with all their fields, so that the file can be edited and sent back.</summary>
/// <param name="writer">The output.</param>
/// <param name="isShown">Whether it is a terminal. A file must keep the exact names, to be sent back.</param>
internal sealed class CsvOutput(TextWriter writer, bool isShown)
{
    private static readonly CsvConfiguration Configuration = new(CultureInfo.InvariantCulture)
    {
        ShouldQuote = static cell => cell.Field is { Length: > 0 } text && (text.Any(",;\"\t\r\n".Contains)
            || char.IsWhiteSpace(text[0]) || char.IsWhiteSpace(text[^1])),
    };

    private List<string>? _columns;

    /// <summary>Prints one object. It gets a new header only if the last one lacks some of its fields.</summary>
    public void WriteObject(JsonElement value)
    {
        if (_columns is null || NamesOf(value).Except(_columns).Any())
        {
            WriteHeader([.. (_columns ?? []).Union(NamesOf(value))]);
        }

        WriteItem(value);
    }

    /// <summary>Prints a list, and returns its length. The last item may add a column, so the items wait in a temporary
    /// file. An empty list prints nothing.</summary>
    public async Task<int> WriteListAsync(IAsyncEnumerable<JsonElement> items, string[]? chosen)
    {
        var options = new FileStreamOptions { Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose };
        await using var waiting = new FileStream(Path.GetTempFileName(), options);
        var (columns, count) = (new List<string>(), 0);
        await foreach (var item in items)
        {
            columns = [.. columns.Union(NamesOf(item))];
            await waiting.WriteAsync(Input.Utf8.GetBytes(item.GetRawText()));
            count++;
        }

        if (count > 0)
        {
            WriteHeader(chosen?.ToList() ?? columns);
            waiting.Position = 0;
            await foreach (var item in JsonSerializer.DeserializeAsyncEnumerable(
                waiting, CliJson.Default.JsonElement, topLevelValues: true))
            {
                WriteRow(_columns!.ConvertAll(name => CellOf(item, name, isChosen: chosen is not null)));
            }
        }

        return count;
    }

    private static IEnumerable<string> NamesOf(JsonElement item) =>
        item.EnumerateObject().Select(static field => field.Name);

    private string CellOf(JsonElement item, string name, bool isChosen) =>
        isChosen && name == Output.LastError ? Formulas.Disarm(Cells.LastErrorOf(item) ?? "")
        : Cells.Find(item, name) is { } value ? CellOf(name, value)
        : "";

    private string CellOf(string name, JsonElement value) => (name, value.ValueKind) switch
    {
        (not "meta", JsonValueKind.Null) => "",
        (not "meta", JsonValueKind.Number) => Output.IsTime(name) && !Cells.IsOfMeta(name)
            ? Output.TextOfTime(value.GetInt64())
            : value.GetRawText(),
        (not "meta", JsonValueKind.String) when isShown || name.Split('.')[^1] is "message" or "body" =>
            Formulas.Disarm(Output.Printable(value.GetString()!)),
        (not "meta", JsonValueKind.String) => Formulas.Disarm(Output.WithoutControls(value.GetString()!)),
        _ => Formulas.Disarm(PrintableText.Escape(value.GetRawText())),
    };

    private void WriteHeader(List<string> columns)
    {
        // Without a byte order mark, Excel assumes a legacy encoding.
        writer.Write(_columns is null ? "\uFEFF" : "");
        _columns = columns;
        WriteRow(columns.ConvertAll(Formulas.Disarm));
    }

    private void WriteItem(JsonElement item) =>
        WriteRow(_columns!.ConvertAll(name => CellOf(item, name, isChosen: false)));

    private void WriteRow(List<string> cells)
    {
        using var csv = new CsvWriter(writer, Configuration, leaveOpen: true);
        cells.ForEach(csv.WriteField);
        csv.NextRecord();
    }
}
