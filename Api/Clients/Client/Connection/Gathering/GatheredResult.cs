namespace TimeMachine.Client;

/// <summary>One line of the response to a gathering. <paramref name="Body"/> is a position in that line.</summary>
internal sealed record GatheredResult(
    int Index,
    int Status,
    [property: JsonConverter(typeof(GatheredResult.PlaceConverter))] Range Body,
    int? RetryAfter = null)
{
    internal sealed class PlaceConverter : JsonConverter<Range>
    {
        public override Range Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            return start..(int)reader.BytesConsumed;
        }

        public override void Write(Utf8JsonWriter writer, Range value, JsonSerializerOptions options) =>
            throw new NotSupportedException("A client never writes a result.");
    }
}
