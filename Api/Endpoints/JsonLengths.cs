using System.Globalization;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints;

/// <summary>Refuses oversized parts of a large body before they are decoded. The serializer copies a name several times
/// for its error, and the body's budget does not cover that memory.</summary>
internal static class JsonLengths
{
    private static readonly string Limit = string.Create(CultureInfo.InvariantCulture, $"{Limits.BodyBytesMax} bytes");

    /// <summary>The refusal of a name or value that is longer than an ordinary body. It refuses the whole request.
    /// </summary>
    public static ErrorReply LongToken { get; } =
        InvalidField.Because("body", $"must have no name or value of more than {Limit}", Limit);

    /// <summary>A job of a batch may be as long as the body of a single create.</summary>
    public static ErrorReply? CheckJob(ReadOnlySpan<byte> json)
    {
        if (json.Length <= Limits.BodyBytesMax)
        {
            return null;
        }

        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = Limits.BatchBytesMax });
        try
        {
            reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                if (reader.ValueSpan.Length > Limits.BodyBytesMax)
                {
                    return LongToken;
                }

                var isMeta = reader.ValueSpan.SequenceEqual("meta"u8);
                reader.Read();
                var start = reader.TokenStartIndex;
                reader.Skip();
                if (isMeta && MetaRules.CheckLength((int)(reader.BytesConsumed - start)) is { } refusal)
                {
                    return refusal;
                }
            }

            return InvalidField.Because("body", $"must be at most {Limit} long for each job", Limit);
        }
        catch (JsonException error)
        {
            return StrictJson.Malformed(json, error);
        }
    }

    /// <summary>No name, string or number is longer than an ordinary body, except the data of a backup's page and the
    /// error of a worker, which is cut. Syntax errors are left to the serializer.</summary>
    public static ErrorReply? CheckTokens(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = StrictOptions.DepthMax });
        try
        {
            var mayBeLong = false;
            while (json.Length > Limits.BodyBytesMax && reader.Read())
            {
                if (reader.ValueSpan.Length > Limits.BodyBytesMax && !mayBeLong)
                {
                    return LongToken;
                }

                mayBeLong = reader.TokenType == JsonTokenType.PropertyName
                    && (reader.ValueSpan.SequenceEqual("data"u8) || reader.ValueSpan.StartsWith("error"u8));
            }

            return null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
