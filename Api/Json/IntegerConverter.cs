namespace TimeMachine.Api.Json;

/// <summary>Reads an integer within a range.</summary>
internal sealed class IntegerConverter(RangeAttribute range) : JsonConverter<long?>
{
    public long Min { get; } = range.Minimum is int min ? min : (long)(double)range.Minimum;

    public long Max { get; } = range.Maximum is int max ? max : (long)(double)range.Maximum;

    public override long? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Number && reader.TryGetInt64(out var value) && value >= Min && value <= Max
            ? value
            : throw new FieldException(field => InvalidField.NotWithin(field, Min, Max));

    public override void Write(Utf8JsonWriter writer, long? value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value!.Value);
}
