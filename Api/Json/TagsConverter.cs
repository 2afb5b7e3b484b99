namespace TimeMachine.Api.Json;

/// <summary>Reads an object of strings. It stops at the limit, so that a long object uses no memory.</summary>
internal sealed class TagsConverter : JsonConverter<IReadOnlyDictionary<string, string>>
{
    private const string Expected = "must be an object whose values are strings";

    public override IReadOnlyDictionary<string, string> Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var tags = reader.TokenType == JsonTokenType.StartObject
            ? new Dictionary<string, string>()
            : throw new FieldException(Expected);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.ValueIsEscaped && MetaRules.HasHalfPair(reader.ValueSpan)
                ? throw new FieldException(TextConverter.HalfPair)
                : reader.GetString()!;
            var isText = reader.Read() && reader.TokenType == JsonTokenType.String;
            if (!tags.TryAdd(name, isText ? TextConverter.ReadText(ref reader) : throw new FieldException(Expected)))
            {
                throw new FieldException("must not have a name twice");
            }

            if (tags.Count > Limits.TagsMax)
            {
                throw new FieldException(static _ => TagRules.TooMany);
            }
        }

        return tags;
    }

    public override void Write(
        Utf8JsonWriter writer, IReadOnlyDictionary<string, string> value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        foreach (var (name, text) in value)
        {
            writer.WriteString(name, text);
        }

        writer.WriteEndObject();
    }
}
