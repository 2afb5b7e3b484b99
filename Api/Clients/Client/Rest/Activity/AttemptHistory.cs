namespace TimeMachine.Client;

/// <summary>The attempts of a route or a database over time. The figures are approximate.</summary>
/// <param name="Now">When the history ends.</param>
/// <param name="IsComplete">False if attempts may be missing.</param>
/// <param name="Step">The time that each point covers.</param>
/// <param name="Points">The points, oldest first.</param>
/// <param name="Attempts">Up to 20 attempts, newest first. It is empty if no route was given.</param>
/// <param name="Changes">The changes of the route, newest first. It is empty if no route was given.</param>
public sealed record AttemptHistory(
    DateTimeOffset Now,
    [property: JsonPropertyName("complete")] bool IsComplete,
    [property: JsonPropertyName("step_ms")] TimeSpan Step,
    IReadOnlyList<AttemptCounts> Points,
    IReadOnlyList<AttemptSummary> Attempts,
    IReadOnlyList<RouteTransition> Changes);

/// <summary>How far a history reaches back.</summary>
public enum HistoryLength
{
    /// <summary>The history has 60 points of a minute.</summary>
    Hour,

    /// <summary>The history has 24 points of an hour.</summary>
    Day,

    /// <summary>The history has 168 points of an hour.</summary>
    Week,
}

/// <summary>The attempts within one step of time, which begins at <paramref name="At"/>.</summary>
public sealed record AttemptCounts(DateTimeOffset At, long Succeeded, long Failed, LatenessSummary? Lateness = null)
{
    /// <summary>How long the attempts have lasted; null if none has ended. Only a history has it.</summary>
    public DurationSummary? Duration { get; init; }
}

/// <summary>The median, the 99th percentile and the maximum of the durations of attempts.</summary>
public sealed record DurationSummary(
    [property: JsonPropertyName("p50_ms")] TimeSpan P50,
    [property: JsonPropertyName("p99_ms")] TimeSpan P99,
    [property: JsonPropertyName("max_ms")] TimeSpan Max);

/// <summary>How late attempts began: the median, the 99th percentile and the maximum.</summary>
public sealed record LatenessSummary(
    [property: JsonPropertyName("p50_ms")] TimeSpan P50,
    [property: JsonPropertyName("p99_ms")] TimeSpan P99,
    [property: JsonPropertyName("max_ms")] TimeSpan Max);

/// <summary>A recent attempt of a route.</summary>
/// <param name="At">When it was made.</param>
/// <param name="Job">Its job.</param>
/// <param name="Status">The recipient's HTTP status; null if there was no response.</param>
/// <param name="Error">Why it failed, such as <c>timeout</c>; null if it did not.</param>
/// <param name="Message">See <see cref="JobAttempt.Message"/>.</param>
public sealed record AttemptSummary(
    DateTimeOffset At, AttemptedJob Job, int? Status = null, string? Error = null, string? Message = null);

/// <summary>The collection and the id of an attempt's job.</summary>
public sealed record AttemptedJob(string Collection, string Id);

/// <summary>A change of a route.</summary>
/// <param name="At">When it happened.</param>
/// <param name="Kind"><c>created</c>, <c>changed</c>, <c>paused</c>, <c>resumed</c>, <c>held</c> or <c>released</c>.
/// </param>
public sealed record RouteTransition(DateTimeOffset At, string Kind);
