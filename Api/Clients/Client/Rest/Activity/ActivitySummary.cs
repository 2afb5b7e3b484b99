namespace TimeMachine.Client;

/// <summary>The attempts of a database in the last hour. The figures are approximate.</summary>
/// <param name="Now">When the hour ends.</param>
/// <param name="IsComplete">False if attempts may be missing.</param>
/// <param name="Minutes">The last 60 minutes, oldest first.</param>
/// <param name="Routes">Up to 1,000 routes. Held and failing ones come first.</param>
/// <param name="Lateness">Null if there were no requests.</param>
public sealed record ActivitySummary(
    DateTimeOffset Now,
    [property: JsonPropertyName("complete")] bool IsComplete,
    IReadOnlyList<AttemptCounts> Minutes,
    IReadOnlyList<RouteSummary> Routes,
    LatenessSummary? Lateness = null)
{
    /// <summary>The number of jobs that have expired, even if they are no longer stored.</summary>
    public long Expired { get; init; }
}

/// <summary>The numbers of a route's attempts in the last hour, and its current jobs.</summary>
public sealed record RouteSummary(string Id, long Succeeded, long Failed)
{
    /// <summary>Whether the recipient accepts nothing at the moment.</summary>
    [JsonPropertyName("held")]
    public bool IsHeld { get; init; }

    /// <summary>The number of scheduled and retrying jobs; null if they cannot be counted now.</summary>
    public long? Waiting { get; init; }

    /// <summary>The number of running jobs; null if they cannot be counted now.</summary>
    public long? Open { get; init; }

    /// <summary>The number of dead jobs; null if they cannot be counted now.</summary>
    public long? Dead { get; init; }

    /// <summary>The workers that have called this pull route in the last 30 s.</summary>
    public IReadOnlyList<string>? Workers { get; init; }

    /// <summary>Those of them that have had no room for a job for 5 s; null if there are none.</summary>
    public IReadOnlyList<string>? BusyWorkers { get; init; }

    /// <summary>The newest failed attempt; null if none has failed.</summary>
    public AttemptSummary? LastError { get; init; }

    /// <summary>How late its requests began; null if there were none.</summary>
    public LatenessSummary? Lateness { get; init; }

    /// <summary>How long its attempts have lasted; null if none has ended.</summary>
    public DurationSummary? Duration { get; init; }
}
