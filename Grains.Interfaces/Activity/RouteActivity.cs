using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The attempts of one route in the last hour.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.route-activity")]
public sealed record RouteActivity
{
    /// <summary>The route's id.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The attempts that the recipient accepted.</summary>
    [Id(1)]
    public long SucceededCount { get; init; }

    /// <summary>All other attempts, including those without a connection.</summary>
    [Id(2)]
    public long FailedCount { get; init; }

    /// <summary>Whether the recipient accepts nothing at the moment, so that the route's jobs wait.</summary>
    [Id(3)]
    public bool IsHeld { get; init; }

    /// <summary>The newest failed attempt; null if none has failed.</summary>
    [Id(4)]
    public FailedAttempt? LastError { get; init; }

    /// <summary>Null if no request was sent.</summary>
    [Id(5)]
    public Lateness? Lateness { get; init; }

    /// <summary>The route's present jobs by state; null if they could not be counted.</summary>
    [Id(6)]
    public ImmutableDictionary<JobStatus, long>? States { get; init; }

    /// <summary>The first 100 workers that have called in the last 30 s, by name; null for a webhook route.</summary>
    [Id(7)]
    public ImmutableArray<string>? Workers { get; init; }

    /// <summary>How long its attempts have lasted; null if none has ended.</summary>
    [Id(8)]
    public AttemptDuration? Duration { get; init; }

    /// <summary>Those of the <see cref="Workers"/> that have no room for a job; null for a webhook route.</summary>
    [Id(9)]
    public ImmutableArray<string>? BusyWorkers { get; init; }
}

/// <summary>A failed attempt and its job.</summary>
/// <param name="AtMs">When it ended, in ms since 1970.</param>
/// <param name="Status">The HTTP status of the response; 0 if there was no response.</param>
/// <param name="Error">Why it failed, as in <see cref="Attempt.Error"/>.</param>
/// <param name="Collection">The job's collection.</param>
/// <param name="JobId">The job's id.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.failed-attempt")]
public sealed record FailedAttempt(
    [property: Id(0)] long AtMs,
    [property: Id(1)] int Status,
    [property: Id(2)] string Error,
    [property: Id(3)] string Collection,
    [property: Id(4)] string JobId)
{
    /// <summary>The start of <see cref="Attempt.Message"/>; null for none.</summary>
    [Id(5)]
    public string? Message { get; init; }
}
