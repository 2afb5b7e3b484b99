namespace TimeMachine.Api.Json;

/// <summary>Reads milliseconds since 1970, from a number or from an RFC 3339 string.</summary>
internal sealed class TimeConverter : JsonConverter<long?>
{
    public override long? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.String)
        {
            var problem = Rfc3339.Read(TextConverter.ReadText(ref reader), out var ms);
            return problem is null ? ms : throw new FieldException(problem);
        }

        return reader.TokenType == JsonTokenType.Number && reader.TryGetInt64(out var number)
            ? number
            : throw new FieldException(
                "must be milliseconds since 1970 as an integer, or an RFC 3339 time as a string");
    }

    public override void Write(Utf8JsonWriter writer, long? value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value!.Value);
}
