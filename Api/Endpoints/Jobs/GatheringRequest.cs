using TimeMachine.Api.Endpoints.Gatherings;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The calls of a gathering. Each job or move is read like the body of a single request, so an invalid one
/// gets the same error, and does not affect the others.</summary>
internal sealed class GatheringRequest()
    : GatheringBody<GatheredCallRequest>(Fields, WrongForm), IJsonBody<GatheringRequest>
{
    private static readonly string[] Fields =
    [
        "create", "idempotency_key", "cancel", "action", "id", "body", "traceparent", "tracestate", "if_waiting",
        "debounce", "wait_max_ms", "if_schedules_idle", "if_version", "if_absent",
    ];

    private static readonly ErrorReply WrongForm = InvalidField.Because(
        "body", "must be a JSON array of calls, each with either create or cancel, or with action and id");

    public static GatheringRequest? Read(ReadOnlySpan<byte> body, out ErrorReply? refusal)
    {
        var gathering = new GatheringRequest();
        refusal = gathering.Fill(body);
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

    protected override ErrorReply? ReadValue(ref Utf8JsonReader reader, string field, GatheredCallRequest call)
    {
        switch (field, reader.TokenType)
        {
            case ("create", _):
                call.CreatePlace = Skip(ref reader);
                return null;
            case ("body", _):
                call.BodyPlace = Skip(ref reader);
                return null;
            case ("if_waiting", JsonTokenType.True or JsonTokenType.False):
                call.IfWaiting = reader.GetBoolean();
                return null;
            case ("debounce", JsonTokenType.True or JsonTokenType.False):
                call.Debounce = reader.GetBoolean();
                return null;
            case ("if_schedules_idle", JsonTokenType.True or JsonTokenType.False):
                call.IfSchedulesIdle = reader.GetBoolean();
                return null;
            case ("if_absent", JsonTokenType.True or JsonTokenType.False):
                call.IfAbsent = reader.GetBoolean();
                return null;
            case ("if_waiting" or "debounce" or "if_schedules_idle" or "if_absent", _):
                return InvalidField.Because(field, "must be true or false");
            case ("wait_max_ms", JsonTokenType.Number) when reader.TryGetInt64(out var waitMaxMs):
                call.WaitMaxMs = waitMaxMs;
                return null;
            case ("if_version", JsonTokenType.Number) when reader.TryGetInt64(out var version):
                call.IfVersion = version;
                return null;
            case ("wait_max_ms" or "if_version", _):
                return InvalidField.Because(field, "must be an integer of 64 bits");
            default:
                return SetText(ref reader, field, call);
        }
    }

    protected override ErrorReply? Finish(GatheredCallRequest call, ReadOnlySpan<byte> body)
    {
        if (ChooseOperation(call) is { } malformed)
        {
            return malformed;
        }

        if (call.Operation.BodyType is { } type)
        {
            call.Content = StrictJson.Read(body[call.CreatePlace ?? call.BodyPlace ?? default], type, out var invalid);
            call.Refusal = invalid;
        }

        return null;
    }

    private static ErrorReply? ChooseOperation(GatheredCallRequest call)
    {
        switch (call.CreatePlace, call.Cancel, call.Action, call.Id)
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
            _ when call.BodyPlace is not null && !takesBody => "body",
            { CreatePlace: not null, IfVersion: not null } => "if_version",
            { CreatePlace: not null, IfAbsent: not null } => "if_absent",
            { CreatePlace: null, IfSchedulesIdle: not null } => "if_schedules_idle",
            { Operation.Kind: JobCallKind.Put } => null,
            { IfWaiting: not null } => "if_waiting",
            { Debounce: not null } => "debounce",
            { WaitMaxMs: not null } => "wait_max_ms",
            _ => null,
        };
        return surplus is null ? null : InvalidField.Because(surplus, "is not taken by this operation");
    }

    private static ErrorReply? SetText(ref Utf8JsonReader reader, string field, GatheredCallRequest call)
    {
        var refusal = ReadText(ref reader, field, out var text);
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
        return refusal;
    }
}
