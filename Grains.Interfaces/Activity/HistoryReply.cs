using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The attempts of a route or a database over an hour, a day or a week.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.history-reply")]
public sealed record HistoryReply : Reply
{
    /// <summary>A reply lists at most this many attempts.</summary>
    public const int AttemptsMax = 20;

    /// <summary>The end of the period, in ms since 1970.</summary>
    [Id(0)]
    public long NowMs { get; init; }

    /// <summary>False if attempts of the period may be missing.</summary>
    [Id(1)]
    public bool IsComplete { get; init; }

    /// <summary>The time that each point covers, in ms.</summary>
    [Id(2)]
    public long StepMs { get; init; }

    /// <summary>One point for each step, oldest first. The last step has not ended yet.</summary>
    [Id(3)]
    public ImmutableArray<HistoryPoint> Points { get; init; } = [];

    /// <summary>The route's last failures and a few of its last successes, newest first.</summary>
    [Id(4)]
    public ImmutableArray<PastAttempt> Attempts { get; init; } = [];

    /// <summary>The route's events in the period, newest first.</summary>
    [Id(5)]
    public ImmutableArray<RouteEvent> Changes { get; init; } = [];
}

/// <summary>The attempts that ended in one step of a history.</summary>
/// <param name="AtMs">The start of the step, in ms since 1970.</param>
/// <param name="SucceededCount">The attempts that the recipient accepted.</param>
/// <param name="FailedCount">All other attempts.</param>
/// <param name="Lateness">The highest figures among the nodes; null if no request was sent.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.history-point")]
public sealed record HistoryPoint(
    [property: Id(0)] long AtMs,
    [property: Id(1)] long SucceededCount,
    [property: Id(2)] long FailedCount,
    [property: Id(3)] Lateness? Lateness)
{
    /// <summary>The highest figures among the nodes; null if no attempt has ended.</summary>
    [Id(4)]
    public AttemptDuration? Duration { get; init; }
}

/// <summary>An attempt in the history of a route.</summary>
/// <param name="AtMs">When it ended, in ms since 1970.</param>
/// <param name="Status">The HTTP status of the response; 0 if there was no response.</param>
/// <param name="Error">Why it failed, as in <see cref="Attempt.Error"/>; null if it succeeded.</param>
/// <param name="Message">The start of <see cref="Attempt.Message"/>; null for none.</param>
/// <param name="Collection">The job's collection.</param>
/// <param name="JobId">The job's id.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.past-attempt")]
public sealed record PastAttempt(
    [property: Id(0)] long AtMs,
    [property: Id(1)] int Status,
    [property: Id(2)] string? Error,
    [property: Id(3)] string? Message,
    [property: Id(4)] string Collection,
    [property: Id(5)] string JobId);
