using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>How one job has ended.</summary>
[DisplayName("a result")]
internal sealed class SettlementRequest
{
    public const string Expected = """must be a list like [{"lease":"...","outcome":"done"}]. The outcome is done, """
        + "retry, dead, release, postpone or decline. Only delay_ms, from 0 to 86400000, progress, and the texts "
        + "error, error_type, error_stack and trace_id may follow";

    private string? _progress;

    /// <summary>The value of <c>lease</c> that a pull has returned.</summary>
    [Required]
    public string? Lease { get; set; }

    /// <summary><c>done</c>: the job is delivered. <c>retry</c>: the attempt failed. <c>dead</c>: the job can never
    /// succeed. <c>release</c>: the job was not begun, and no attempt counts. With protocol 2, <c>postpone</c>: the job
    /// was begun, and continues later without a failure. <c>decline</c>: this worker cannot run the job, and it returns
    /// after a pause.</summary>
    [Required, AllowedValues("done", "retry", "dead", "release", "postpone", "decline")]
    public string? Outcome { get; set; }

    /// <summary>The delay of a retry or a postponement, in milliseconds. Default: the route's backoff for a retry. A
    /// postponement lasts at least 1000.</summary>
    [Range(0, Limits.RetryDelayMsMax)]
    public long? DelayMs { get; set; }

    /// <summary>Why the attempt failed. The job keeps the first 1024 bytes.</summary>
    public string? Error { get; set; }

    /// <summary>The class of the error. The job keeps the first 128 bytes. Needs protocol 2.</summary>
    public string? ErrorType { get; set; }

    /// <summary>The first frames of the error. The job keeps the first 2048 bytes. Needs protocol 2.</summary>
    public string? ErrorStack { get; set; }

    /// <summary>The last progress, for the next attempt: any JSON value of up to 1024 bytes. Needs protocol 2.
    /// </summary>
    public RawJson Progress { get; set; }

    /// <summary>The trace of the worker's span, as 32 hexadecimal digits in lower case. Default: the trace of the job.
    /// </summary>
    public string? TraceId { get; set; }

    internal void CopyProgress(ReadOnlySpan<byte> body) => _progress = Progress.TextIn(body);

    internal Settlement ToSettlement(string? worker) =>
        new(Lease ?? "", Outcome is null ? WorkOutcome.None : Enum.Parse<WorkOutcome>(Outcome, ignoreCase: true))
        {
            DelayMs = (int?)DelayMs,
            Message = Error,
            Worker = worker,
            ErrorType = ErrorType,
            ErrorStack = ErrorStack,
            Progress = _progress,
            TraceId = TraceId,
        };
}
