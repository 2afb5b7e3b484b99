using System.Runtime.CompilerServices;

namespace TimeMachine.Client;

/// <summary>Writes tags in their stored form. Jobs and filters are encoded alike, so they match. Tags that were read
/// keep that form, and can be passed on as a whole.</summary>
internal sealed class TagsConverter : JsonConverter<IReadOnlyDictionary<string, string>>
{
    /// <summary>The tags that were read, and may have an encoded value. A type of their own would have no serializer
    /// in Orleans.</summary>
    private static readonly ConditionalWeakTable<object, object?> Stored = [];

    /// <summary>Notes that tags are in their stored form, unless a value has another form. Returns them.</summary>
    public static IReadOnlyDictionary<string, string> MarkStored(IReadOnlyDictionary<string, string> tags)
    {
        if (tags.Values.Any(static value => value.Contains('%')) && tags.Values.All(TagValues.IsStoredForm))
        {
            Stored.TryAdd(tags, null);
        }

        return tags;
    }

    /// <summary>Returns tags as the value of a query's parameter. An invalid name stays invalid.</summary>
    public static string TextOf(IReadOnlyDictionary<string, string> tags) => string.Join(
        ',', Encode(tags).Select(static tag => $"{tag.Key.Replace(",", "%2C").Replace("=", "%3D")}={tag.Value}"));

    /// <inheritdoc cref="TagValues.Encode"/>
    public static IReadOnlyDictionary<string, string> Encode(IReadOnlyDictionary<string, string> tags) =>
        IsStored(tags) ? tags : tags.ToDictionary(static tag => tag.Key, tag => TagValues.Encode(tag.Key, tag.Value)!);

    /// <summary>Returns a copy with the values as a program writes them, so that it can get further tags.</summary>
    public static Dictionary<string, string> Copy(IReadOnlyDictionary<string, string>? tags) =>
        tags is not null && IsStored(tags) ? TagValues.Decode(tags) : tags?.ToDictionary() ?? [];

    public override IReadOnlyDictionary<string, string>? Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        MarkStored(JsonSerializer.Deserialize(ref reader, ClientJson.Default.DictionaryStringString)!);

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

    private static bool IsStored(object tags) => Stored.TryGetValue(tags, out _);
}
