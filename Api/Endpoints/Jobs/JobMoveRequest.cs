using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>A new trigger time. Set either <c>trigger_time</c> or <c>delay_ms</c>.</summary>
[DisplayName("a move")]
internal sealed record JobMoveRequest : IJsonBody<JobMoveRequest>
{
    /// <summary>When to send the job: milliseconds since 1970, or an RFC 3339 time. A job with a past time is sent
    /// immediately. At most 100 years ahead.</summary>
    /// <example>1893456000000</example>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? TriggerTime { get; set; }

    /// <summary>Send the job after this number of milliseconds. At most 100 years.</summary>
    [Range(0, Limits.HorizonMs)]
    public long? DelayMs { get; set; }

    /// <summary>Converts the request, and returns why it is invalid, or null.</summary>
    public ErrorReply? Check(string id, RequestOptions? options, long nowMs, out JobCall call)
    {
        var move = new JobMove { TriggerTimeMs = TriggerTime, DelayMs = DelayMs };
        call = JobCall.Of(JobCallKind.Move, id, options) with { Move = move };
        return JobRules.Check(move, nowMs);
    }
}
