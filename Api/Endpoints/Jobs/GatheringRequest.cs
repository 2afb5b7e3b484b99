using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The calls of a gathering. Each job is read like the body of a single create, so an invalid job gets the
/// same error, and does not affect the others.</summary>
internal sealed class GatheringRequest : IJsonBody<GatheringRequest>
{
    private static readonly string[] Fields = ["create", "idempotency_key", "cancel", "traceparent", "tracestate"];
    private static readonly ErrorReply WrongForm =
        InvalidField.Because("body", "must be a JSON array of calls, each with either create or cancel");

    public List<GatheredCallRequest> Calls { get; } = [];

    public static GatheringRequest? Read(ReadOnlySpan<byte> body, out ErrorReply? refusal)
    {
        body = StrictJson.WithoutMark(body);
        var gathering = new GatheringRequest();
        try
        {
            refusal = StrictJson.CheckEncoding(body) ?? gathering.ReadCalls(body);
        }
        catch (JsonException error)
        {
            refusal = StrictJson.Malformed(body, error);
        }

        return refusal is null ? gathering : null;
    }

    /// <summary>Refuses the creates for lack of memory. The cancels are still carried out.</summary>
    public void RefuseCreates()
    {
        foreach (var call in Calls.Where(static call => call.Create is not null))
        {
            call.Create = null;
            call.Refusal ??= Refusals.Busy;
        }
    }

    private ErrorReply? ReadCalls(ReadOnlySpan<byte> body)
    {
        // The depth is checked for each job. The reader throws if anything follows the array.
        var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = Limits.BodyBytesMax });
        var refusal = reader.Read() && reader.TokenType == JsonTokenType.StartArray ? null : WrongForm;
        while (refusal is null && Calls.Count <= Limits.GatheredCallsMax && reader.Read())
        {
            var index = Calls.Count;
            refusal = reader.TokenType == JsonTokenType.StartObject ? ReadCall(ref reader, body)
                : reader.TokenType == JsonTokenType.EndArray ? null
                : WrongForm;
            refusal = refusal is null ? null : refusal with { Message = $"At index {index}: {refusal.Message}" };
        }

        return refusal ?? Refusals.CheckCount("body", Calls.Count, 1, Limits.GatheredCallsMax);
    }

    private ErrorReply? ReadCall(ref Utf8JsonReader reader, ReadOnlySpan<byte> body)
    {
        var call = new GatheredCallRequest();
        for (var seen = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
        {
            if (MetaRules.HasHalfPair(reader.ValueSpan))
            {
                return InvalidField.Because("body", TextConverter.HalfPair);
            }

            var field = 0;
            while (field < Fields.Length && !reader.ValueTextEquals(Fields[field]))
            {
                field++;
            }

            var refusal = field == Fields.Length
                ? Refusals.UnknownName(reader.GetString()!, "is not a field of a call", string.Join(", ", Fields))
                : (seen & (1 << field)) != 0 ? Refusals.Repeated(Fields[field])
                : ReadValue(ref reader, body, Fields[field], call);
            if (refusal is not null)
            {
                return refusal;
            }

            seen |= 1 << field;
        }

        Calls.Add(call);
        var isCreate = call.Create is not null || call.Refusal is not null;
        return isCreate == (call.Cancel is null) ? null : WrongForm;
    }

    private static ErrorReply? ReadValue(
        ref Utf8JsonReader reader, ReadOnlySpan<byte> body, string field, GatheredCallRequest call)
    {
        reader.Read();
        if (reader.TokenType == JsonTokenType.Null)
        {
            return null;
        }

        if (field == "create")
        {
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            var job = StrictJson.Read(body[start..(int)reader.BytesConsumed], typeof(JobSpecRequest), out var refusal);
            (call.Create, call.Refusal) = ((JobSpecRequest?)job, refusal);
            return null;
        }

        if (reader.TokenType != JsonTokenType.String || MetaRules.HasHalfPair(reader.ValueSpan))
        {
            return InvalidField.Because(field, "must be a string of valid Unicode");
        }

        var text = reader.GetString();
        _ = field switch
        {
            "idempotency_key" => call.IdempotencyKey = text,
            "cancel" => call.Cancel = text,
            "traceparent" => call.Traceparent = text,
            "tracestate" => call.Tracestate = text,
            _ => throw new ArgumentOutOfRangeException(nameof(field), field, "A call has no such field."),
        };
        return null;
    }
}
