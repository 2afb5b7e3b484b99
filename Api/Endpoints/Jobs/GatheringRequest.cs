using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The calls of a gathering. Each job or move is read like the body of a single request, so an invalid one
/// gets the same error, and does not affect the others.</summary>
internal sealed class GatheringRequest : IJsonBody<GatheringRequest>
{
    private static readonly string[] Fields =
    [
        "create", "idempotency_key", "cancel", "action", "id", "body", "traceparent", "tracestate", "if_waiting",
        "debounce", "wait_max_ms",
    ];

    private static readonly ErrorReply WrongForm = InvalidField.Because(
        "body", "must be a JSON array of calls, each with either create or cancel, or with action and id");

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

    /// <summary>Refuses the calls that contain a job, for lack of memory. The others are still carried out.</summary>
    public void RefuseJobs()
    {
        foreach (var call in Calls.Where(static call => call.Content is JobSpecRequest))
        {
            call.Content = null;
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
        var places = default(Places);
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
                : ReadValue(ref reader, Fields[field], call, ref places);
            if (refusal is not null)
            {
                return refusal;
            }

            seen |= 1 << field;
        }

        Calls.Add(call);
        if (ChooseOperation(call, places) is { } malformed)
        {
            return malformed;
        }

        if (call.Operation.BodyType is { } type)
        {
            call.Content = StrictJson.Read(body[places.Create ?? places.Body ?? default], type, out var invalid);
            call.Refusal = invalid;
        }

        return null;
    }

    private static ErrorReply? ChooseOperation(GatheredCallRequest call, Places places)
    {
        switch (places.Create, call.Cancel, call.Action, call.Id)
        {
            case (not null, null, null, null):
                call.Operation = GatheredOperation.Create;
                break;
            case (null, not null, null, null):
                call.Operation = GatheredOperation.Cancel;
                break;
            case (null, null, { } action, not null) when GatheredOperation.Actions.TryGetValue(action, out var known):
                call.Operation = known;
                break;
            case (null, null, not null, not null):
                return TextConverter.NotOneOf("action", [.. GatheredOperation.Actions.Keys]);
            default:
                return WrongForm;
        }

        var takesBody = call.Action is not null && call.Operation.BodyType is not null;
        var surplus = call switch
        {
            _ when places.Body is not null && !takesBody => "body",
            { Operation.Kind: JobCallKind.Put } => null,
            { IfWaiting: not null } => "if_waiting",
            { Debounce: not null } => "debounce",
            { WaitMaxMs: not null } => "wait_max_ms",
            _ => null,
        };
        return surplus is null ? null : InvalidField.Because(surplus, "is not taken by this operation");
    }

    private static ErrorReply? ReadValue(
        ref Utf8JsonReader reader, string field, GatheredCallRequest call, ref Places places)
    {
        reader.Read();
        switch (field, reader.TokenType)
        {
            case (_, JsonTokenType.Null):
                return null;
            case ("create", _):
                places.Create = Skip(ref reader);
                return null;
            case ("body", _):
                places.Body = Skip(ref reader);
                return null;
            case ("if_waiting", JsonTokenType.True or JsonTokenType.False):
                call.IfWaiting = reader.GetBoolean();
                return null;
            case ("debounce", JsonTokenType.True or JsonTokenType.False):
                call.Debounce = reader.GetBoolean();
                return null;
            case ("if_waiting" or "debounce", _):
                return InvalidField.Because(field, "must be true or false");
            case ("wait_max_ms", JsonTokenType.Number) when reader.TryGetInt64(out var waitMaxMs):
                call.WaitMaxMs = waitMaxMs;
                return null;
            case ("wait_max_ms", _):
                return InvalidField.Because(field, "must be an integer of 64 bits");
            default:
                return ReadText(ref reader, field, call);
        }
    }

    private static Range Skip(ref Utf8JsonReader reader)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return start..(int)reader.BytesConsumed;
    }

    private static ErrorReply? ReadText(ref Utf8JsonReader reader, string field, GatheredCallRequest call)
    {
        if (reader.TokenType != JsonTokenType.String || MetaRules.HasHalfPair(reader.ValueSpan))
        {
            return InvalidField.Because(field, "must be a string of valid Unicode");
        }

        var text = reader.GetString();
        _ = field switch
        {
            "idempotency_key" => call.IdempotencyKey = text,
            "cancel" => call.Cancel = text,
            "action" => call.Action = text,
            "id" => call.Id = text,
            "traceparent" => call.Traceparent = text,
            "tracestate" => call.Tracestate = text,
            _ => throw new ArgumentOutOfRangeException(nameof(field), field, "A call has no such field."),
        };
        return null;
    }

    /// <summary>The positions of a call's objects. They are read last, because the action decides their type.</summary>
    private record struct Places(Range? Create, Range? Body);
}
