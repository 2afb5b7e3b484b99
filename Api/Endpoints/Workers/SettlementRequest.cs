namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>How one job has ended.</summary>
internal sealed class SettlementRequest
{
    public const string Expected = """must be a list like [{"lease":"...","outcome":"done"}]. The outcome is done, """
        + "retry, dead or release. Only delay_ms, from 0 to 86400000, and the text error may follow";

    /// <summary>The value of <c>lease</c> that a pull has returned.</summary>
    [Required]
    public string? Lease { get; set; }

    /// <summary><c>done</c>: the job is delivered. <c>retry</c>: the attempt failed. <c>dead</c>: the job can never
    /// succeed. <c>release</c>: the job was not begun, and no attempt counts.</summary>
    [Required, AllowedValues("done", "retry", "dead", "release")]
    public string? Outcome { get; set; }

    /// <summary>The delay before a retry, in milliseconds. Default: the route's backoff.</summary>
    [Range(0, Limits.RetryDelayMsMax)]
    public long? DelayMs { get; set; }

    /// <summary>Why the attempt failed. The job keeps the first 1024 bytes.</summary>
    public string? Error { get; set; }

    internal Settlement ToSettlement() =>
        new(Lease ?? "", Outcome is null ? WorkOutcome.None : Enum.Parse<WorkOutcome>(Outcome, ignoreCase: true))
        {
            DelayMs = (int?)DelayMs,
            Message = Error,
        };
}
