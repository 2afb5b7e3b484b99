using System.Text;
using System.Text.Json;

namespace TimeMachine.Grains.Backups;

/// <summary>One line of a backup. Its members read a field, and throw <see cref="InvalidDataException"/> with the line
/// and the field if it is missing or malformed.</summary>
/// <param name="path">The file, for messages.</param>
/// <param name="number">The number of the line, from 1.</param>
/// <param name="text">The line without its end.</param>
internal sealed class BackupLine(string path, int number, string text)
{
    /// <summary>Twice the largest page that a node restores. A file with a longer line is refused.</summary>
    private const int CharactersMax = 16 * 1024 * 1024;

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };
    private JsonElement? _fields;

    public int Number => number;

    public string Text => text;

    public IEnumerable<string> Names => Fields.EnumerateObject().Select(static one => one.Name);

    private JsonElement Fields => _fields ??= Parse();

    /// <summary>Reads the lines that are not blank. A byte order mark and all kinds of line end are accepted.</summary>
    public static async IAsyncEnumerable<BackupLine> ReadAllAsync(Stream content, string path)
    {
        content.Position = 0;
        using var reader = new StreamReader(content, bufferSize: 64 * 1024, leaveOpen: true);
        var (buffer, line, number) = (new char[64 * 1024], new StringBuilder(), 1);
        var lastEnd = '\n';
        for (var isAtEnd = false; !isAtEnd;)
        {
            var count = await reader.ReadAsync(buffer);
            isAtEnd = count == 0;
            var rest = isAtEnd ? "\n".AsMemory() : buffer.AsMemory(0, count);
            for (int end; (end = rest.Span.IndexOfAny('\r', '\n')) >= 0; rest = rest[(end + 1)..])
            {
                var text = line.Append(rest[..end]).ToString().TrimEnd();
                if (text.Length > 0)
                {
                    yield return new BackupLine(path, number, text);
                }

                number += (lastEnd, line.Length, rest.Span[end]) is ('\r', 0, '\n') ? 0 : 1;
                lastEnd = rest.Span[end];
                line.Clear();
            }

            if (line.Append(rest).Length > CharactersMax)
            {
                throw new BackupLine(path, number, "").Refusal("it is longer than 16 MiB");
            }
        }
    }

    public InvalidDataException Refusal(string reason) =>
        new($"{path} is incomplete or was changed. In line {number}, {reason}. Nothing was restored.");

    public InvalidDataException Refusal(string field, string rule) => Refusal($"'{field}' must be {rule}");

    public bool Has(string field) => Fields.TryGetProperty(field, out _);

    public long NumberOf(string field, long max = long.MaxValue) =>
        AsNumber(Get(field), max) ?? throw Refusal(
            field, max == long.MaxValue ? "a whole number, 0 or more" : $"a whole number from 0 to {max}");

    public string TextOf(string field) => AsText(Get(field)) ?? throw Refusal(field, "a text");

    public string? TextOrNullOf(string field) => Get(field).ValueKind == JsonValueKind.Null ? null : TextOf(field);

    public DateTimeOffset TimeOf(string field) =>
        AsText(Get(field)) is not null && Get(field).TryGetDateTimeOffset(out var time)
            ? time
            : throw Refusal(field, "a time");

    public byte[] BytesOf(string field) =>
        AsText(Get(field)) is not null && Get(field).TryGetBytesFromBase64(out var bytes)
            ? bytes
            : throw Refusal(field, "base64");

    public bool FlagOf(string field) => Get(field).ValueKind is JsonValueKind.True or JsonValueKind.False
        ? Get(field).GetBoolean()
        : throw Refusal(field, "true or false");

    public List<long> NumbersOf(string field, string items = "times", long max = long.MaxValue) =>
        [.. ItemsOf(field).Select(item => AsNumber(item, max) ?? throw Refusal(field, $"a list of {items}"))];

    public List<(string Db, string Id)> RoutesOf(string field) =>
    [
        .. ItemsOf(field).Select(item => item.ValueKind == JsonValueKind.Object
            && item.TryGetProperty("db", out var db) && AsText(db) is { } dbText
            && item.TryGetProperty("id", out var id) && AsText(id) is { } idText
                ? (dbText, idText)
                : throw Refusal(field, "a list of routes, each with 'db' and 'id'")),
    ];

    private static long? AsNumber(JsonElement value, long max) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var read) && read >= 0 && read <= max
            ? read
            : null;

    private static string? AsText(JsonElement value)
    {
        try
        {
            return value.ValueKind == JsonValueKind.String && value.GetString() is { Length: > 0 } read ? read : null;
        }
        catch (InvalidOperationException)
        {
            // The string has half a surrogate pair.
            return null;
        }
    }

    private JsonElement.ArrayEnumerator ItemsOf(string field) =>
        Get(field).ValueKind == JsonValueKind.Array ? Get(field).EnumerateArray() : throw Refusal(field, "a list");

    private JsonElement Get(string field) =>
        Fields.TryGetProperty(field, out var value) ? value : throw Refusal($"'{field}' is missing");

    private JsonElement Parse()
    {
        try
        {
            return JsonElement.Parse(text, Strict) is { ValueKind: JsonValueKind.Object } fields
                ? fields
                : throw Refusal("the text is not a JSON object");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw Refusal("the text is not valid JSON, or has a field twice");
        }
    }
}
