using TimeMachine.Api.Endpoints.Gatherings;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>The calls of a gathering of schedules. Each definition is read like the body of a single request, so an
/// invalid one gets the same error, and does not affect the others.</summary>
internal sealed class ScheduleGatheringRequest()
    : GatheringBody<GatheredScheduleCallRequest>(Fields, WrongForm), IJsonBody<ScheduleGatheringRequest>
{
    private static readonly string[] Fields = ["action", "id", "body", "idempotency_key", "if_version", "if_absent"];
    private static readonly string[] Actions = ["put", "get", "delete"];

    private static readonly ErrorReply WrongForm =
        InvalidField.Because("body", "must be a JSON array of calls, each with action and id");

    public static ScheduleGatheringRequest? Read(ReadOnlySpan<byte> body, out ErrorReply? refusal)
    {
        var gathering = new ScheduleGatheringRequest();
        refusal = gathering.Fill(body);
        return refusal is null ? gathering : null;
    }

    /// <summary>Refuses the puts, for lack of memory. The other calls are still carried out.</summary>
    public void RefusePuts()
    {
        foreach (var call in Calls.Where(static call => call.Content is not null))
        {
            call.Content = null;
            call.Refusal ??= Refusals.Busy;
        }
    }

    protected override ErrorReply? ReadValue(ref Utf8JsonReader reader, string field, GatheredScheduleCallRequest call)
    {
        switch (field, reader.TokenType)
        {
            case ("body", _):
                call.BodyPlace = Skip(ref reader);
                return null;
            case ("if_absent", JsonTokenType.True or JsonTokenType.False):
                call.IfAbsent = reader.GetBoolean();
                return null;
            case ("if_absent", _):
                return InvalidField.Because(field, "must be true or false");
            case ("if_version", JsonTokenType.Number) when reader.TryGetInt64(out var version):
                call.IfVersion = version;
                return null;
            case ("if_version", _):
                return InvalidField.Because(field, "must be an integer of 64 bits");
            default:
                return SetText(ref reader, field, call);
        }
    }

    protected override ErrorReply? Finish(GatheredScheduleCallRequest call, ReadOnlySpan<byte> body)
    {
        if (call.Action is null || call.Id is null)
        {
            return WrongForm;
        }

        if (!Actions.Contains(call.Action))
        {
            return TextConverter.NotOneOf("action", [.. Actions]);
        }

        if (call.Action == "put")
        {
            var json = body[call.BodyPlace ?? default];
            call.Content = (ScheduleSpecRequest?)StrictJson.Read(json, typeof(ScheduleSpecRequest), out var invalid);
            call.Refusal = invalid;
            return null;
        }

        var surplus = call switch
        {
            { BodyPlace: not null } => "body",
            { IsRead: true, IfVersion: not null } => "if_version",
            { IsRead: true, IfAbsent: not null } => "if_absent",
            _ => null,
        };
        return surplus is null ? null : InvalidField.Because(surplus, "is not taken by this operation");
    }

    private static ErrorReply? SetText(ref Utf8JsonReader reader, string field, GatheredScheduleCallRequest call)
    {
        var refusal = ReadText(ref reader, field, out var text);
        _ = field switch
        {
            "action" => call.Action = text,
            "id" => call.Id = text,
            "idempotency_key" => call.IdempotencyKey = text,
            _ => throw new ArgumentOutOfRangeException(nameof(field), field, "A call has no such field."),
        };
        return refusal;
    }
}
