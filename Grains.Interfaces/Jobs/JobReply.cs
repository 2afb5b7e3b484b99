namespace TimeMachine.Grains.Interfaces;

/// <summary>The reply to a request for one job.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.job-reply")]
public sealed record JobReply : Reply
{
    /// <summary>The job's id.</summary>
    [Id(0)]
    public string Id { get; init; } = "";

    /// <summary>The job's current version.</summary>
    [Id(1)]
    public long Version { get; init; }

    /// <summary>The log index of the change that the request wrote.</summary>
    [Id(2)]
    public long Offset { get; init; }

    /// <summary>The job's current state.</summary>
    [Id(3)]
    public JobStatus State { get; init; }

    /// <summary>Whether the request created the job; false if a job with this id existed.</summary>
    [Id(4)]
    public bool IsNew { get; init; }

    /// <summary>The outcome of a delete.</summary>
    [Id(5)]
    public DeleteOutcome Deleted { get; init; }

    /// <summary>The number of attempts, including one in progress.</summary>
    [Id(6)]
    public int AttemptCount { get; init; }

    /// <summary>A likely mistake in a change that was made; usually null. It names no job.</summary>
    [Id(11)]
    public string? Warning { get; init; }

    /// <summary>The job; set only by a read.</summary>
    [Id(7)]
    public Job? Job { get; init; }

    /// <summary>The trigger time, in ms since 1970; set only by a successful change.</summary>
    [Id(8)]
    public long TriggerTimeMs { get; init; }

    /// <summary>If the request wrote a new version: the number of attempts of the replaced version. They may have
    /// reached the recipient, with a different <c>webhook-id</c>.</summary>
    [Id(9)]
    public int EarlierAttempts { get; init; }

    /// <summary>The version that the request wrote, if it waits behind an earlier version that may still be sent; null
    /// if it has replaced the job.</summary>
    [Id(10)]
    public JobSuccessor? Successor { get; init; }
}
