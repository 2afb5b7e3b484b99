namespace TimeMachine.Grains.Interfaces;

/// <summary>A worker's report about one job.</summary>
/// <param name="Lease">The value of <see cref="LeasedJob.Lease"/>.</param>
/// <param name="Outcome">How the attempt has ended.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.settlement")]
public sealed record Settlement([property: Id(0)] string Lease, [property: Id(1)] WorkOutcome Outcome)
{
    /// <summary>The delay before a retry, in ms: 0 to a day; null for the route's backoff.</summary>
    [Id(2)]
    public int? DelayMs { get; init; }

    /// <summary>Why the attempt failed. The job keeps the first 1,024 bytes.</summary>
    [Id(3)]
    public string? Message { get; init; }
}

/// <summary>The ways in which a worker ends an attempt.</summary>
[GenerateSerializer]
[Alias("timemachine.work-outcome")]
public enum WorkOutcome
{
    /// <summary>Not valid.</summary>
    None = 0,

    /// <summary>The job becomes delivered.</summary>
    Done = 1,

    /// <summary>The attempt failed, and the job is tried again. In the mode at most once, it becomes dead.</summary>
    Retry = 2,

    /// <summary>The job can never succeed, and becomes dead.</summary>
    Dead = 3,

    /// <summary>The worker has not begun the job. It waits again, and no attempt counts.</summary>
    Release = 4,
}
