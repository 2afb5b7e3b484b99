namespace TimeMachine.Client;

/// <summary>Why a request, or one job of a batch, has failed.</summary>
public sealed record RequestError
{
    internal const string InvalidRequest = "E001";
    internal const string JobNotFound = "E002";
    internal const string JobExists = "E003";
    internal const string VersionMismatch = "E004";
    internal const string TooLate = "E005";
    internal const string Finished = "E006";
    internal const string TooManyKeys = "E009";
    internal const string RouteNotFound = "E010";
    internal const string OutcomeUnknown = "E017";
    internal const string Forbidden = "E025";
    internal const string RouteExists = "E031";
    private const string RouteBeingDeleted = "E011";
    private const string Unauthorized = "E024";

    /// <summary>The reason, for people.</summary>
    public required string Message { get; init; }

    /// <summary>The HTTP status; null if no response arrived.</summary>
    public int? Status { get; init; }

    /// <summary>The stable code of the error, such as <c>E003</c>; null if the error did not come from a node. Each
    /// node explains the codes at <c>/errors/E003</c>.</summary>
    public string? Code { get; init; }

    /// <summary>More about the error; null if the node sent nothing more.</summary>
    public ErrorDetails? Details { get; init; }

    /// <summary>How long the cluster asked the client to wait; null if it did not ask.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>True if the change may have been made, or may still be made. False if it certainly was not.</summary>
    public bool MayHaveTakenEffect { get; init; }

    /// <summary>Whether the same request may succeed later.</summary>
    public bool IsTransient =>
        !IsFinal && (Status is null or 408 or 429 or 502 or 503 or 504 || Code == RouteBeingDeleted);

    /// <summary>Whether <see cref="TimeMachineOptions.TokenProvider"/> has supplied no valid token in time.</summary>
    public bool LacksToken { get; init; }

    internal Exception? Cause { get; init; }

    /// <summary>Whether the application's start has failed, so that no call of this process can succeed.</summary>
    internal bool IsFinal { get; init; }

    /// <summary>The node's whole response, with the details that this version does not know; null without one.
    /// </summary>
    internal string? ProblemJson { get; init; }

    /// <summary>Whether a node itself has refused a worker's request. A worker repeats it after any other error.
    /// </summary>
    internal bool RefusesWorker => Code is InvalidRequest or Unauthorized or Forbidden;

    /// <summary>Whether the request certainly had no effect, because its route does not exist.</summary>
    internal bool LacksRoute => Code == RouteNotFound && !MayHaveTakenEffect;

    /// <summary>Whether the error proves that no earlier try with the same key has succeeded. A node returns these
    /// codes only after it has looked for the key. It checks routes, limits and API keys before that.</summary>
    internal bool IsConclusive => Code is JobNotFound or JobExists or VersionMismatch or TooLate or Finished or "E008";

    /// <summary>Returns the message, the code, and a warning if the outcome is unknown.</summary>
    public override string ToString() => Message + (Code is null ? "" : $" ({Code})")
        + (MayHaveTakenEffect && Code != OutcomeUnknown ? " The change may or may not have taken effect." : "");

    /// <summary>Converts an error response. One without a code comes from a proxy, which may have passed the request
    /// on before it failed.</summary>
    internal static RequestError Of(int status, Problem? problem, string url) => new()
    {
        Message = problem?.Error
            ?? $"{url} returned the status {status}, but not a response of a node. Check the address and any proxy.",
        Status = status,
        Code = problem?.Code,
        Details = problem?.Details,
        MayHaveTakenEffect = problem is null ? status >= 500 : problem.Code == OutcomeUnknown,
    };
}

/// <summary>The details of an error. Each code sets only some of them.</summary>
public sealed record ErrorDetails
{
    /// <summary>The invalid field of the request.</summary>
    public string? Field { get; init; }

    /// <summary>The current state of the job.</summary>
    public JobState? State { get; init; }

    /// <summary>The current version of the job or route.</summary>
    public long? Version { get; init; }

    /// <summary>Whether the existing job has the content of the request.</summary>
    public bool? SameContent { get; init; }

    /// <summary>When the existing job was created.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>The number of the route's unfinished jobs.</summary>
    public long? Unfinished { get; init; }

    /// <summary>The id of the route that is missing.</summary>
    public string? Route { get; init; }

    /// <summary>The database in which the route is missing.</summary>
    [JsonPropertyName("db")]
    public string? Database { get; init; }

    /// <summary>The id of a bulk operation that may have handled only some of its jobs.</summary>
    public string? Operation { get; init; }
}

/// <summary>The body of an error response.</summary>
internal sealed record Problem(string Error, string Code, ErrorDetails? Details = null);
