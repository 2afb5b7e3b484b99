using System.Text.Encodings.Web;

namespace TimeMachine.Cli.Files;

/// <summary>Takes JSON apart without rewriting its values, so that a meta keeps its bytes.</summary>
/// <remarks>Only <see cref="Parse"/> builds a document, which takes up to 20 times the memory of its text.</remarks>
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
            var reader = new Utf8JsonReader(Input.Utf8.GetBytes(text), new() { MaxDepth = depthMax });
            reader.Read();
            reader.Skip();
            return !reader.Read();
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
        var fields = new Dictionary<string, string>();
        foreach (var field in PartsOf(json, JsonTokenType.StartObject).Chunk(2))
        {
            var name = Unescape(field[0], "A name " + HalfPair);
            if (!fields.TryAdd(name, field[1]))
            {
                throw new FormatException($"{Problems.Short(name)} is given twice.");
            }
        }

        return fields;
    }

    /// <summary>Returns the JSON of each item of an array.</summary>
    public static IEnumerable<string> ItemsOf(string json) => PartsOf(json, JsonTokenType.StartArray);

    /// <summary>Returns the text of a JSON string.</summary>
    /// <exception cref="FormatException">It is another value. The message continues a sentence.</exception>
    public static string TextOf(string json) => json[0] == '"'
        ? Unescape(json, HalfPair)
        : throw new FormatException("must be a string. Put it in double quotes.");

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

    /// <summary>Returns the JSON of each item of an array, or of the names and values of an object in turn.</summary>
    private static List<string> PartsOf(string json, JsonTokenType start)
    {
        var bytes = Input.Utf8.GetBytes(json);
        var reader = new Utf8JsonReader(bytes, new() { MaxDepth = DepthMax });
        if (!reader.Read() || reader.TokenType != start)
        {
            throw new InvalidOperationException($"The JSON begins with {reader.TokenType} instead of {start}.");
        }

        var parts = new List<string>();
        while (reader.Read() && reader.CurrentDepth > 0)
        {
            var first = (int)reader.TokenStartIndex;
            var isName = reader.TokenType == JsonTokenType.PropertyName;
            if (!isName)
            {
                reader.Skip();
            }

            var length = isName ? reader.ValueSpan.Length + "\"\"".Length : (int)reader.BytesConsumed - first;
            parts.Add(Input.Utf8.GetString(bytes, first, length));
        }

        // This throws if anything follows.
        reader.Read();
        return parts;
    }

    private static string Unescape(string json, string problem)
    {
        try
        {
            return json.Contains('\\', StringComparison.Ordinal) ? Parse(json).GetString()! : json[1..^1];
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException(problem, error);
        }
    }
}
