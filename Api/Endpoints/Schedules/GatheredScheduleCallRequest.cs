using TimeMachine.Api.Endpoints.Gatherings;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>One call of a gathering of schedules.</summary>
internal sealed class GatheredScheduleCallRequest
{
    /// <summary>The HTTP method of the call's own operation.</summary>
    [Required, AllowedValues("put", "get", "delete")]
    public string? Action { get; set; }

    /// <summary>The id of the schedule.</summary>
    [Required]
    public string? Id { get; set; }

    /// <summary>The <c>ScheduleSpec</c> of a <c>put</c>.</summary>
    public RawJson Body { get; set; }

    /// <summary>The version that a change requires, like <c>If-Match</c>.</summary>
    public long? IfVersion { get; set; }

    /// <summary>True if a change requires that the schedule does not exist, like <c>If-None-Match: *</c>.</summary>
    public bool? IfAbsent { get; set; }

    /// <summary>The <c>Idempotency-Key</c> of a change. Default: one made of that header and the call's position.
    /// </summary>
    [MaxLength(Limits.IdempotencyKeyCharsMax)]
    public string? IdempotencyKey { get; set; }

    internal Range? BodyPlace { get; set; }

    /// <summary>The value of <see cref="Body"/>, which only describes the field in the OpenAPI document.</summary>
    internal ScheduleSpecRequest? Content { get; set; }

    /// <summary>Explains why the content is invalid; otherwise null.</summary>
    internal ErrorReply? Refusal { get; set; }

    internal bool IsRead => Action == "get";

    /// <summary>The name of its own endpoint, under which the metrics count the call.</summary>
    internal string OperationId => Action + "Schedule";

    /// <summary>Returns why the call is invalid, or null, and the options that its headers would have given.</summary>
    public ErrorReply? Check(string? requestKey, int index, out RequestOptions options)
    {
        options = new RequestOptions
        {
            IdempotencyKey = IdempotencyKey ?? GatheringHeaders.KeyOf(requestKey, index),
            IfVersion = IfVersion,
            IfAbsent = IfAbsent ?? false,
        };
        return RequestRules.Check(options) ?? NameRules.Check("id", Id!) ?? Refusal;
    }
}
