using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>Certificates in a request: PEM text, or the summary that GET returns, which keeps the current ones.
/// </summary>
[JsonConverter(typeof(Converter))]
internal sealed class Pem(string? text, JsonElement summary)
{
    public string? Text => text;

    /// <summary>Refuses any other list or object. Ignoring it would silently drop credentials.</summary>
    public ErrorReply? Check(string field, bool isNew, bool isList)
    {
        var isSummary = isList
            ? summary.ValueKind == JsonValueKind.Array && summary.GetArrayLength() > 0
                && summary.EnumerateArray().All(IsCertificate)
            : IsCertificate(summary);
        return text is not null || (isSummary && !isNew) ? null : InvalidField.Because(
            field, isNew ? "must be a string" : "must be a string in PEM format; an empty one removes it");
    }

    private static bool IsCertificate(JsonElement value) => value.ValueKind == JsonValueKind.Object
        && value.EnumerateObject().Select(field => field.Name).Order(StringComparer.Ordinal)
            .SequenceEqual(["expires_at", "subject"]);

    internal sealed class Converter : JsonConverter<Pem>
    {
        public override Pem Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
            {
                return new Pem(TextConverter.ReadText(ref reader), summary: default);
            }

            var ahead = reader;
            RawJson.Skip(ref ahead);
            return new Pem(text: null, JsonElement.ParseValue(ref reader));
        }

        public override void Write(Utf8JsonWriter writer, Pem value, JsonSerializerOptions options) =>
            throw new NotSupportedException("Credentials are never written.");
    }
}
