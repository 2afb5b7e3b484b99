namespace TimeMachine.Grains.Interfaces;

/// <summary>A worker's report about one job.</summary>
/// <param name="Lease">The value of <see cref="LeasedJob.Lease"/>.</param>
/// <param name="Outcome">How the attempt has ended.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.settlement")]
public sealed record Settlement([property: Id(0)] string Lease, [property: Id(1)] WorkOutcome Outcome)
{
    /// <summary>The delay of a retry or a postponement, in ms: 0 to a day; null for the route's backoff, or for a
    /// postponement of 1 s.</summary>
    [Id(2)]
    public int? DelayMs { get; init; }

    /// <summary>Why the attempt failed. The job keeps the first 1,024 bytes.</summary>
    [Id(3)]
    public string? Message { get; init; }

    /// <summary>The name of the worker. The attempt keeps the first 128 bytes.</summary>
    [Id(4)]
    public string? Worker { get; init; }

    /// <summary>The class of the error. The attempt keeps the first 128 bytes.</summary>
    [Id(5)]
    public string? ErrorType { get; init; }

    /// <summary>The first frames of the error. The newest attempt with a stack keeps the first 2,048 bytes.</summary>
    [Id(6)]
    public string? ErrorStack { get; init; }

    /// <summary>The last progress, for the next attempt; see <see cref="LeaseProgress.Value"/>. Null keeps the stored
    /// one.</summary>
    [Id(7)]
    public string? Progress { get; init; }

    /// <summary>The trace of the worker's span, as 32 hexadecimal digits in lower case; null for the trace of the job.
    /// </summary>
    [Id(8)]
    public string? TraceId { get; init; }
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

    /// <summary>The worker has begun the job, and asks for another attempt. It counts as no failure. In the mode at
    /// most once, the job becomes dead. Needs protocol 2.</summary>
    Postpone = 5,

    /// <summary>The worker cannot run the job, and has not begun it. It returns after a growing pause, and no attempt
    /// counts. Needs protocol 2.</summary>
    Decline = 6,
}
