namespace TimeMachine.Client;

/// <summary>The report of one attempt.</summary>
internal sealed record Settlement(string Lease, string Outcome)
{
    public const string Done = "done";
    public const string Retry = "retry";
    public const string Dead = "dead";
    public const string Release = "release";
    public const string Decline = "decline";
    public const string Postpone = "postpone";

    private static readonly TimeSpan PostponeMin = TimeSpan.FromSeconds(1);

    [JsonPropertyName("delay_ms")]
    public TimeSpan? Delay { get; init; }

    public string? Error { get; init => field = Cut(value, 1_024); }

    public string? ErrorType { get; init => field = Cut(value, 128); }

    public string? ErrorStack { get; init => field = Cut(value, 2_048); }

    [JsonConverter(typeof(RawJsonConverter))]
    public string? Progress { get; init; }

    public string? TraceId { get; init; }

    [JsonIgnore]
    public bool IsFailure => Outcome is Retry or Dead;

    /// <summary>The length of its texts. JSON needs up to six bytes for each character.</summary>
    [JsonIgnore]
    public int CharCount =>
        Lease.Length + (Error?.Length ?? 0) + (ErrorType?.Length ?? 0) + (ErrorStack?.Length ?? 0)
        + (Progress?.Length ?? 0);

    public static Settlement Of(HeldJob held, JobOutcome result)
    {
        if (result.IsDone)
        {
            return new(held.Job.Lease, Done);
        }

        if (result == JobOutcome.Release)
        {
            return new(held.Job.Lease, Release);
        }

        var outcome = result switch
        {
            { IsNever: true } => Dead,
            { IsDeclined: true } => Decline,
            { IsPostponed: true } => Postpone,
            _ => Retry,
        };
        return new(held.Job.Lease, outcome)
        {
            Delay = result.IsPostponed && result.Delay < PostponeMin ? PostponeMin : result.Delay,
            Error = result.Reason,
            Progress = held.Progress,
        };
    }

    public static Settlement Failure(HeldJob held, string text) =>
        new(held.Job.Lease, Retry) { Error = text, Progress = held.Progress };

    /// <summary>Returns the report without the application's texts, which a filtering proxy may refuse.</summary>
    public Settlement WithoutTexts() =>
        new(Lease, Outcome) { Delay = Delay, Error = Error is null ? null : "A proxy has refused the error text." };

    /// <summary>The serializer replaces half a surrogate pair, so the text may be cut anywhere.</summary>
    private static string? Cut(string? text, int charsMax) => text?[..Math.Min(text.Length, charsMax)];
}
