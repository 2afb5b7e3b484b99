using TimeMachine.Api.Endpoints.Gatherings;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>One call of a gathering. Set one of <c>create</c>, <c>cancel</c> and <c>action</c>.</summary>
internal sealed class GatheredCallRequest
{
    private static readonly ErrorReply WaitOutOfRange = InvalidField.NotWithin("wait_max_ms", 0, Limits.HorizonMs);

    /// <summary>The job to create.</summary>
    public JobSpecRequest? Create { get; set; }

    /// <summary>The id of the job to cancel.</summary>
    [Name]
    public string? Cancel { get; set; }

    /// <summary>Another change of the job <c>id</c>: <c>put</c>, or the last segment of the operation's path.</summary>
    [AllowedValues("put", "move", "run", "redrive", "replay", "give-up")]
    public string? Action { get; set; }

    /// <summary>With <c>action</c>: the id of the job.</summary>
    [Name]
    public string? Id { get; set; }

    /// <summary>The <c>JobSpec</c> of a <c>put</c>, or the <c>JobMove</c> of a <c>move</c>.</summary>
    public RawJson Body { get; set; }

    /// <summary>With <c>put</c>: its query parameter of this name.</summary>
    public bool? IfWaiting { get; set; }

    /// <summary>With <c>put</c>: its query parameter of this name.</summary>
    public bool? Debounce { get; set; }

    /// <summary>With <c>put</c>: its query parameter of this name.</summary>
    [Range(0, Limits.HorizonMs)]
    public long? WaitMaxMs { get; set; }

    /// <summary>With <c>create</c>: its query parameter of this name.</summary>
    public bool? IfSchedulesIdle { get; set; }

    /// <summary>Not with <c>create</c>: the version that the call requires, like <c>If-Match</c>.</summary>
    public long? IfVersion { get; set; }

    /// <summary>Not with <c>create</c>: true if the job must not exist, like <c>If-None-Match: *</c>.</summary>
    public bool? IfAbsent { get; set; }

    /// <summary>The <c>Idempotency-Key</c> of this call. Default: one made of that header and the call's position.
    /// </summary>
    [MaxLength(Limits.IdempotencyKeyCharsMax)]
    public string? IdempotencyKey { get; set; }

    /// <summary>The W3C trace of this call.</summary>
    public string? Traceparent { get; set; }

    /// <summary>The W3C state of that trace.</summary>
    public string? Tracestate { get; set; }

    internal GatheredOperation Operation { get; set; } = GatheredOperation.Create;

    /// <summary>The positions of the call's objects. They are read last, because the action decides their type.
    /// </summary>
    internal Range? CreatePlace { get; set; }

    /// <inheritdoc cref="CreatePlace"/>
    internal Range? BodyPlace { get; set; }

    /// <summary>The value of <see cref="Create"/> or <see cref="Body"/>, as the operation's type. Those two properties
    /// only describe the fields in the OpenAPI document.</summary>
    internal object? Content { get; set; }

    /// <summary>Explains why the content is invalid; otherwise null.</summary>
    internal ErrorReply? Refusal { get; set; }

    /// <summary>Converts the call, and returns why it is invalid, or null.</summary>
    /// <remarks>The trace of the request is no default, because it may be that of another caller.</remarks>
    public ErrorReply? Check(string? requestKey, int index, long nowMs, out JobCall call)
    {
        var options = new RequestOptions
        {
            IdempotencyKey = IdempotencyKey ?? GatheringHeaders.KeyOf(requestKey, index),
            IfVersion = IfVersion,
            IfAbsent = IfAbsent ?? false,
            TraceParent = Traceparent,
            TraceState = Traceparent is null ? null : Tracestate,
        };
        call = default;
        return RequestRules.Check(options)
            ?? (Id is null ? null : NameRules.Check("id", Id))
            ?? (WaitMaxMs is < 0 or > Limits.HorizonMs ? WaitOutOfRange : null)
            ?? Refusal
            ?? CheckContent(options, nowMs, out call);
    }

    private ErrorReply? CheckContent(RequestOptions options, long nowMs, out JobCall call)
    {
        if (Content is null)
        {
            call = JobCall.Of(Operation.Kind, Cancel ?? Id!, options);
            return null;
        }

        if (Content is JobMoveRequest move)
        {
            return move.Check(Id!, options, nowMs, out call);
        }

        var refusal = ((JobSpecRequest)Content).Check(Id, nowMs, out var job);
        if (Operation.Kind == JobCallKind.Create)
        {
            call = new CreateJobQuery { IfSchedulesIdle = IfSchedulesIdle }.ToCall(job, options);
            return refusal;
        }

        var query = new PutJobQuery { IfWaiting = IfWaiting, Debounce = Debounce, WaitMaxMs = WaitMaxMs };
        call = query.ToCall(job, options);
        return refusal ?? query.Check();
    }
}
