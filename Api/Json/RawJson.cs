using System.Text;

namespace TimeMachine.Api.Json;

/// <summary>Any JSON value, kept byte for byte. A <see cref="JsonElement"/> would parse it twice more.</summary>
/// <param name="Bytes">The value. Empty if the field is absent.</param>
/// <param name="Place">The position in the body. A converter cannot access the body, so the bytes are copied later.
/// </param>
[JsonConverter(typeof(Converter))]
internal readonly record struct RawJson(ReadOnlyMemory<byte> Bytes, Range Place = default)
{
    public RawJson CopyFrom(ReadOnlySpan<byte> body) => new(body[Place].ToArray());

    public static RawJson? Of(string? json) => json is null ? null : new RawJson(Encoding.UTF8.GetBytes(json));

    /// <summary>Returns the value that was read from a body; null if it is absent or null.</summary>
    public string? TextIn(ReadOnlySpan<byte> body) =>
        body[Place].IsEmpty || body[Place].SequenceEqual("null"u8) ? null : Encoding.UTF8.GetString(body[Place]);

    /// <summary>Moves to the end of a value, and refuses one that is too deep or is not valid Unicode.</summary>
    public static void Skip(ref Utf8JsonReader reader)
    {
        if (MetaRules.Walk(ref reader) is { Details: var details })
        {
            throw new FieldException(details["reason"], details.GetValueOrDefault("limit"));
        }
    }

    internal sealed class Converter : JsonConverter<RawJson>
    {
        public override RawJson Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var start = (int)reader.TokenStartIndex;
            Skip(ref reader);
            return new RawJson(default, start..(int)reader.BytesConsumed);
        }

        public override void Write(Utf8JsonWriter writer, RawJson value, JsonSerializerOptions options) =>
            writer.WriteRawValue(value.Bytes.Span, skipInputValidation: true);
    }
}

/// <summary>A request with a meta, whose bytes <c>StrictJson</c> copies from the body.</summary>
internal interface IHasMeta
{
    public RawJson Meta { get; set; }
}

/// <summary>A request with raw values in a list, which <c>StrictJson</c> copies from the body.</summary>
internal interface IHasRawValues
{
    public void CopyRawValues(ReadOnlySpan<byte> body);
}
