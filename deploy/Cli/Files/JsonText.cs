using System.Text.Encodings.Web;

namespace TimeMachine.Cli.Files;

/// <summary>Takes JSON apart without rewriting its values, so that a meta keeps its bytes.</summary>
internal static class JsonText
{
    /// <summary>The depth of a meta, and room for the objects around it.</summary>
    public const int DepthMax = 72;

    private const string HalfPair = "must be valid Unicode, without half a surrogate pair.";
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = DepthMax };

    /// <exception cref="JsonException">The text is not JSON.</exception>
    public static JsonElement Parse(string json) => JsonElement.Parse(json, Options);

    public static bool IsValid(string text, int depthMax = DepthMax)
    {
        try
        {
            JsonDocument.Parse(text, new() { MaxDepth = depthMax }).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Returns the JSON of each field of an object.</summary>
    /// <exception cref="FormatException">A name is repeated or invalid.</exception>
    public static Dictionary<string, string> FieldsOf(string json)
    {
        using var document = JsonDocument.Parse(json, Options);
        var fields = new Dictionary<string, string>();
        foreach (var field in document.RootElement.EnumerateObject())
        {
            if (!fields.TryAdd(Unescape(() => field.Name, "A name " + HalfPair), field.Value.GetRawText()))
            {
                throw new FormatException($"{Problems.Short(field.Name)} is given twice.");
            }
        }

        return fields;
    }

    /// <summary>Returns the JSON of each item of an array.</summary>
    public static IEnumerable<string> ItemsOf(string json) =>
        Parse(json).EnumerateArray().Select(static item => item.GetRawText());

    /// <summary>Returns the text of a JSON string.</summary>
    /// <exception cref="FormatException">It is another value. The message continues a sentence.</exception>
    public static string TextOf(string json) =>
        json[0] != '"' ? throw new FormatException("must be a string. Put it in double quotes.")
        : json.Contains('\\', StringComparison.Ordinal) ? Unescape(() => Parse(json).GetString()!, HalfPair)
        : json[1..^1];

    /// <summary>Writes a JSON string in which letters stay readable.</summary>
    public static string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    public static string ObjectOf(IEnumerable<KeyValuePair<string, string>> fields) =>
        $"{{{string.Join(',', fields.Select(static field => $"{Quote(field.Key)}:{field.Value}"))}}}";

    /// <summary>Explains a syntax error. It quotes nothing, because the text may have credentials.</summary>
    public static string Explain(string text, JsonException error)
    {
        var line = Input.Utf8.GetBytes(text.Split('\n')[error.LineNumber ?? 0]);
        var offset = (int)Math.Min(error.BytePositionInLine ?? 0, line.Length);
        var cause = line.AsSpan(offset) switch
        {
            [] => "It ends too early: a quote or a bracket is not closed.",
            [(byte)'/' or (byte)'#', ..] => "Comments are not allowed.",
            [(byte)'\'', ..] or [0xE2, 0x80, ..] => "Use straight double quotes.",
            [0xC2, 0xA0, ..] => "Replace the no-break space by a space.",
            [(byte)'}' or (byte)']', ..] => "Look for an extra comma or a missing value before the bracket.",
            [(byte)'{' or (byte)'[', ..] => "A comma or a line break is missing, or there are more than 64 levels.",
            [(byte)',', ..] => "No comma is expected there.",
            _ => "Look for a missing comma, or for text without double quotes.",
        };
        var column = System.Text.Encoding.UTF8.GetCharCount(line, 0, offset) + 1;
        return $"The JSON is not valid at character {column}. {cause}";
    }

    private static string Unescape(Func<string> read, string problem)
    {
        try
        {
            return read();
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException(problem, error);
        }
    }
}
