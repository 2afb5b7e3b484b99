using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>A page of jobs.</summary>
/// <param name="Jobs">The jobs.</param>
/// <param name="Cursor">Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</param>
internal sealed record JobPageResponse(
    [property: MaxLength(Limits.PageItemsMax)] IEnumerable<JobResponse> Jobs,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Cursor);

/// <summary>The result of a delete.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
/// <param name="Id" example="swagger-1">The id of the job.</param>
/// <param name="Version" example="65536">The version of the job.</param>
/// <param name="Outcome"><c>won</c>: the job was never attempted. <c>stopped</c>: it was attempted. <c>erased</c>: it
/// was dead or unknown.</param>
/// <param name="Attempts" example="0">The number of attempts, including one under way.</param>
internal sealed record JobDeletionResponse(
    string Status,
    string Id,
    long Version,
    [property: AllowedValues("won", "stopped", "erased")] string Outcome,
    int Attempts);

/// <summary>An attempt.</summary>
/// <param name="N">The number of the attempt, from 1. A debounced job shows the last failure of the version that it has
/// replaced as number 0.</param>
/// <param name="At">When it was sent, in milliseconds since 1970.</param>
/// <param name="Status">The recipient's HTTP status. Absent if there was no response.</param>
/// <param name="Error">Why the attempt failed. Absent if it succeeded.</param>
/// <param name="Ms">The time from sending to the outcome, in milliseconds.</param>
/// <param name="Message">The worker's description of the failure, or the first 1 KiB of the response if the route has
/// <c>keep_responses</c>. It can contain any characters, so show it as text.</param>
/// <param name="TraceId">The id of the attempt's trace. Absent if it has none.</param>
internal sealed record AttemptResponse(
    int N, long At, int? Status, string? Error, long Ms, string? Message, string? TraceId)
{
    /// <summary>The name of the worker. Absent if it is unknown.</summary>
    public string? Worker { get; init; }

    /// <summary>The class of the worker's error. Absent if it has given none.</summary>
    public string? ErrorType { get; init; }

    /// <summary>The first frames of that error. Only the newest attempt with a stack keeps it.</summary>
    public string? ErrorStack { get; init; }
}

/// <summary>The results of a batch.</summary>
/// <param name="Results">In the order of the jobs.</param>
internal sealed record BatchResultsResponse(IEnumerable<BatchResultResponse> Results);

/// <summary>The results of a gathering.</summary>
/// <param name="Results">One for each call, in any order.</param>
internal sealed record GatheredResultsResponse(IEnumerable<GatheredResultResponse> Results);

/// <summary>The response that a call of a gathering would have got alone.</summary>
/// <param name="Index" example="0">The position of the call, from 0.</param>
/// <param name="Status" example="201">The HTTP status.</param>
/// <param name="RetryAfter">With 429 and 503: wait this number of seconds before you try again.</param>
/// <param name="Body">The body of the call's own operation, such as a <c>JobChange</c>, or a <c>Problem</c>.</param>
internal sealed record GatheredResultResponse(int Index, int Status, long? RetryAfter, RawJson Body);
