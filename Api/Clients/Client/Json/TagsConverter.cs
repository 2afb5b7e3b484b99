namespace TimeMachine.Client;

/// <summary>Writes tags in their stored form. Jobs and filters are encoded alike, so they match. Tags that were read
/// keep that form, and can be passed on as a whole.</summary>
internal sealed class TagsConverter : JsonConverter<IReadOnlyDictionary<string, string>>
{
    /// <summary>Returns tags as the value of a query's parameter. An invalid name stays invalid.</summary>
    public static string TextOf(IReadOnlyDictionary<string, string> tags) => string.Join(
        ',', Encode(tags).Select(static tag => $"{tag.Key.Replace(",", "%2C").Replace("=", "%3D")}={tag.Value}"));

    /// <inheritdoc cref="TagValues.Encode"/>
    public static IReadOnlyDictionary<string, string> Encode(IReadOnlyDictionary<string, string> tags) =>
        tags as StoredTags ?? tags.ToDictionary(static tag => tag.Key, tag => TagValues.Encode(tag.Key, tag.Value)!);

    /// <summary>Returns a copy with the values as a program writes them, so that it can get further tags.</summary>
    public static Dictionary<string, string> Copy(IReadOnlyDictionary<string, string>? tags) =>
        tags is StoredTags ? TagValues.Decode(tags) : tags?.ToDictionary() ?? [];

    public override IReadOnlyDictionary<string, string>? Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new StoredTags(JsonSerializer.Deserialize(ref reader, ClientJson.Default.DictionaryStringString)!);

    public override void Write(
        Utf8JsonWriter writer, IReadOnlyDictionary<string, string> value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        foreach (var (name, text) in Encode(value))
        {
            writer.WriteString(name, text);
        }

        writer.WriteEndObject();
    }

    private sealed class StoredTags(Dictionary<string, string> tags) : Dictionary<string, string>(tags);
}
