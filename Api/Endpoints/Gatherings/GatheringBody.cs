using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Gatherings;

/// <summary>Reads the array of a gathering. A malformed call fails the whole request.</summary>
/// <param name="fields">The names of a call's fields.</param>
/// <param name="wrongForm">The refusal of a body that is no array of calls.</param>
internal abstract class GatheringBody<TCall>(string[] fields, ErrorReply wrongForm)
    where TCall : new()
{
    public List<TCall> Calls { get; } = [];

    /// <summary>Returns the position of the reader's value, and moves to its end.</summary>
    protected static Range Skip(ref Utf8JsonReader reader)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return start..(int)reader.BytesConsumed;
    }

    protected static ErrorReply? ReadText(ref Utf8JsonReader reader, string field, out string? text)
    {
        var isText = reader.TokenType == JsonTokenType.String && !MetaRules.HasHalfPair(reader.ValueSpan);
        text = isText ? reader.GetString() : null;
        return isText ? null : InvalidField.Because(field, "must be a string of valid Unicode");
    }

    /// <summary>Fills <see cref="Calls"/>, and returns why the body is malformed, or null.</summary>
    protected ErrorReply? Fill(ReadOnlySpan<byte> body)
    {
        body = StrictJson.WithoutMark(body);
        try
        {
            return StrictJson.CheckEncoding(body) ?? ReadCalls(body);
        }
        catch (JsonException error)
        {
            return StrictJson.Malformed(body, error);
        }
    }

    /// <summary>Reads the value of a field, which is not null.</summary>
    protected abstract ErrorReply? ReadValue(ref Utf8JsonReader reader, string field, TCall call);

    /// <summary>Checks that the fields fit each other, and reads the call's content from the whole body.</summary>
    protected abstract ErrorReply? Finish(TCall call, ReadOnlySpan<byte> body);

    private ErrorReply? ReadCalls(ReadOnlySpan<byte> body)
    {
        // The depth is checked for each content. The reader throws if anything follows the array.
        var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = Limits.BodyBytesMax });
        var refusal = reader.Read() && reader.TokenType == JsonTokenType.StartArray ? null : wrongForm;
        while (refusal is null && Calls.Count <= Limits.GatheredCallsMax && reader.Read())
        {
            var index = Calls.Count;
            refusal = reader.TokenType == JsonTokenType.StartObject ? ReadCall(ref reader, body)
                : reader.TokenType == JsonTokenType.EndArray ? null
                : wrongForm;
            refusal = refusal is null ? null : refusal with { Message = $"At index {index}: {refusal.Message}" };
        }

        return refusal ?? Refusals.CheckCount("body", Calls.Count, 1, Limits.GatheredCallsMax);
    }

    private ErrorReply? ReadCall(ref Utf8JsonReader reader, ReadOnlySpan<byte> body)
    {
        var call = new TCall();
        for (var seen = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
        {
            if (MetaRules.HasHalfPair(reader.ValueSpan))
            {
                return InvalidField.Because("body", TextConverter.HalfPair);
            }

            var field = 0;
            while (field < fields.Length && !reader.ValueTextEquals(fields[field]))
            {
                field++;
            }

            var refusal = field == fields.Length
                ? Refusals.UnknownName(reader.GetString()!, "is not a field of a call", string.Join(", ", fields))
                : (seen & (1 << field)) != 0 ? Refusals.Repeated(fields[field])
                : ReadField(ref reader, fields[field], call);
            if (refusal is not null)
            {
                return refusal;
            }

            seen |= 1 << field;
        }

        Calls.Add(call);
        return Finish(call, body);
    }

    private ErrorReply? ReadField(ref Utf8JsonReader reader, string field, TCall call)
    {
        reader.Read();
        return reader.TokenType == JsonTokenType.Null ? null : ReadValue(ref reader, field, call);
    }
}
