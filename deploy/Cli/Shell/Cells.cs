namespace TimeMachine.Cli.Shell;

/// <summary>Converts the fields of a response to text for people.</summary>
internal static class Cells
{
    public const string Absent = "-";
    private const string Stack = "error_stack";

    /// <summary>Lists the fields of an object. Nested objects, and arrays of objects, get one row for each part.
    /// </summary>
    public static IEnumerable<string[]> FieldsOf(JsonElement value, string prefix) =>
        value.EnumerateObject().SelectMany(field => field switch
        {
            { Name: "meta" or "progress" } => [[field.Name, Output.Printable(field.Value.GetRawText())]],
            { Name: "last_attempt", Value.ValueKind: JsonValueKind.Object } => RowsOf(field.Name, field.Value),
            { Value.ValueKind: JsonValueKind.Object } => FieldsOf(field.Value, $"{prefix}{field.Name}."),
            { Value.ValueKind: JsonValueKind.Array } when field.Value.GetArrayLength() > 0
                && field.Value[0].ValueKind == JsonValueKind.Object => field.Value.EnumerateArray()
                    .SelectMany(item => RowsOf(prefix + field.Name, item)),
            _ => [[prefix + field.Name, TextOf(field.Name, field.Value)]],
        });

    public static string Of(JsonElement item, string column) =>
        column == Output.LastError ? LastErrorOf(item) ?? Absent
        : Find(item, column) is not { } value ? Absent
        : column is "meta" or "progress" ? Output.Printable(value.GetRawText())
        : TextOf(IsOfMeta(column) ? "" : column.Split('.')[^1], value);

    /// <summary>The fields of a meta or a progress belong to the user, so their names do not make them times or
    /// durations.</summary>
    public static bool IsOfMeta(string column) => column.Split('.')[0] is "meta" or "progress";

    /// <summary>Finds a field, or a nested one such as <c>usage.routes</c>. In an array, it looks only at the first
    /// item.</summary>
    public static JsonElement? Find(JsonElement item, string column)
    {
        if (item.ValueKind == JsonValueKind.Array)
        {
            item = item.EnumerateArray().FirstOrDefault();
        }

        // The whole name is tried first, because the name of a tag may contain dots.
        return item.ValueKind != JsonValueKind.Object ? null
            : item.TryGetProperty(column, out var value) ? value
            : column.Split('.', 2) is [var name, var rest] && item.TryGetProperty(name, out value) ? Find(value, rest)
            : null;
    }

    /// <summary>Returns the last error of a route, or that of a job's last attempt; null if there is none.</summary>
    public static string? LastErrorOf(JsonElement item)
    {
        var attempt = Find(item, Output.LastError) ?? Find(item, "attempts")?.EnumerateArray().LastOrDefault();
        if (attempt is not { } last || Find(last, "error") is not { } error)
        {
            return null;
        }

        var kind = Find(last, "status") is { } status ? $"status {status}" : $"{error}";
        return Output.Printable(Find(last, "message") is { } message ? $"{kind}: {message}" : kind);
    }

    /// <summary>Writes a time with three decimals, or with none if it is a whole second.</summary>
    public static string TextOfTime(long ms) => ms % 1_000 == 0
        ? Output.TextOfTime(ms)
        : DateTimeOffset.FromUnixTimeMilliseconds(ms)
            .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>A message with several lines, and a stack, become indented blocks below their item.</summary>
    private static IEnumerable<string[]> RowsOf(string name, JsonElement item)
    {
        var message = LinesOf(item, "message") is { Length: > 1 } many ? many : [];
        var stack = LinesOf(item, Stack).Select(static frame => "  " + frame);
        var fields = FieldsOf(item, "").Where(row => row[0] != Stack && (message.Length == 0 || row[0] != "message"));
        return message.Concat(stack).Select(static line => (string[])["", "  " + Output.Printable(line)])
            .Prepend([name, string.Join(", ", fields.Select(Spaced))]);
    }

    private static string[] LinesOf(JsonElement item, string field) =>
        Find(item, field) is { } text ? $"{text}".TrimEnd().Split('\n') : [];

    private static string Spaced(string[] row) => string.Join(' ', row);

    private static string TextOf(string name, JsonElement value) => Output.Printable(value.ValueKind switch
    {
        JsonValueKind.Null => Absent,
        JsonValueKind.Number when Output.IsTime(name) => TextOfTime(value.GetInt64()),
        JsonValueKind.Number when name is [.., '_', 'm', 's'] && value.GetInt64() is >= 1_000 and var ms =>
            $"{ms} ({Values.TextOfDuration(ms)})",
        JsonValueKind.Array when value.GetArrayLength() == 0 => Absent,
        JsonValueKind.Array => string.Join(',', value.EnumerateArray().Select(item => TextOf(name, item))),
        JsonValueKind.String => value.GetString()!,
        _ => value.GetRawText(),
    });
}
