namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>The fields of a JSON object, each as its exact text. So a meta stays the same byte for byte.</summary>
internal sealed class JsonFields : Dictionary<string, string>
{
    public const string Null = "null";

    /// <summary>The depth is that of a meta, plus the levels around it.</summary>
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 72 };

    public JsonFields()
    {
    }

    public JsonFields(IEnumerable<KeyValuePair<string, string>> fields)
        : base(fields)
    {
    }

    /// <param name="json">An object in which no name is repeated.</param>
    public static JsonFields Parse(ReadOnlyMemory<byte> json)
    {
        using var document = JsonDocument.Parse(json, Deep);
        return new(document.RootElement.EnumerateObject()
            .Select(static field => KeyValuePair.Create(field.Name, field.Value.GetRawText())));
    }

    public static string JsonOf(string text) => JsonSerializer.Serialize(text, ApiJson.Strict.GetTypeInfo<string>());

    /// <summary>Returns a hash that is the same for equal values of a request and of a response.</summary>
    public string HashOfField(string name) => this.GetValueOrDefault(name, Null) switch
    {
        var meta when name == "meta" => RecordHash.Of(meta),
        Null or "false" or "[]" or "{}" or "\"\"" => RecordHash.Of(Null),
        var json => RecordHash.Of(Tidy(json)),
    };

    /// <summary>Returns the value of a field that is a text; null if it is absent.</summary>
    public string? TextOf(string name) =>
        TryGetValue(name, out var json) ? JsonSerializer.Deserialize(json, RecordJson.Default.String) : null;

    /// <summary>Returns a copy that also has other fields. Their values win.</summary>
    public JsonFields With(IEnumerable<KeyValuePair<string, string>> others)
    {
        var all = new JsonFields(this);
        foreach (var (name, json) in others)
        {
            all[name] = json;
        }

        return all;
    }

    public string ToJson() =>
        $"{{{string.Join(',', this.Select(static field => $"{JsonOf(field.Key)}:{field.Value}"))}}}";

    private static string Tidy(string json)
    {
        using var document = JsonDocument.Parse(json, Deep);
        return Tidy(document.RootElement);
    }

    /// <summary>The node orders the fields of an object, and escapes a text, in its own way.</summary>
    private static string Tidy(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => string.Join('\n', json.EnumerateObject()
            .Select(static field => $"{field.Name}\0{Tidy(field.Value)}").Order(StringComparer.Ordinal)),
        JsonValueKind.Array => $"[{string.Join('\0', json.EnumerateArray().Select(Tidy))}]",
        _ => json.ToString(),
    };
}
