namespace TimeMachine.Api.Json;

/// <summary>Reads a string, optionally one of a list of words.</summary>
internal sealed class TextConverter(AllowedValuesAttribute? allowed) : JsonConverter<string>
{
    public const string HalfPair = "must be valid Unicode, without half a surrogate pair";

    public static ErrorReply NotOneOf(string field, object?[] words)
    {
        var all = string.Join(", ", words);
        return InvalidField.Because(
            field, words.Length > 2 ? $"must be one of {all}" : $"must be {string.Join(" or ", words)}", all);
    }

    public static string ReadText(ref Utf8JsonReader reader) =>
        reader.TokenType != JsonTokenType.String ? throw new FieldException("must be a string")
        : reader.ValueIsEscaped && MetaRules.HasHalfPair(reader.ValueSpan)
            ? throw new FieldException(HalfPair)
        : reader.GetString()!;

    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var text = ReadText(ref reader);
        return allowed is null || allowed.IsValid(text)
            ? text
            : throw new FieldException(field => NotOneOf(field, allowed.Values));
    }

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value);
}
