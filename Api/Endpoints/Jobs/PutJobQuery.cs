using Microsoft.AspNetCore.Mvc;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The query parameters that choose how a PUT replaces a job.</summary>
internal sealed class PutJobQuery
{
    [FromQuery(Name = "if_waiting"), Description("True to refuse a missing or finished job.")]
    public bool? IfWaiting { get; init; }

    [FromQuery(Name = "debounce"), Description("True to replace the job in any state, even during an attempt.")]
    public bool? Debounce { get; init; }

    [FromQuery(Name = "wait_max_ms"), Range(0, Limits.HorizonMs)]
    [Description("With `debounce`: the job is due at most this long after the first request that is still unsent.")]
    public long? WaitMaxMs { get; init; }

    /// <summary>Returns why the combination is invalid, or null.</summary>
    public ErrorReply? Check() => this switch
    {
        { Debounce: true, IfWaiting: true } => InvalidField.Because("if_waiting", "must not be given beside debounce"),
        { Debounce: not true, WaitMaxMs: not null } => InvalidField.Because("wait_max_ms", "needs debounce=true"),
        _ => FlowRules.CheckWaitMax(WaitMaxMs),
    };

    public JobCall ToCall(JobSpec job, RequestOptions? options) => this switch
    {
        { Debounce: true } => JobCall.Of(JobCallKind.Debounce, job, options) with { WaitMaxMs = WaitMaxMs },
        { IfWaiting: true } => JobCall.Of(JobCallKind.Put, job, (options ?? new()) with { IfWaiting = true }),
        _ => JobCall.Of(JobCallKind.Put, job, options),
    };
}
