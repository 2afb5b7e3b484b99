namespace TimeMachine.Client;

/// <summary>A bulk operation to start. It cannot be undone.</summary>
/// <param name="Action">What happens to each job.</param>
/// <param name="Filter">The jobs to change. If it has no condition, <see cref="All"/> must be true.</param>
public sealed record BulkChange(BulkAction Action, JobSearch? Filter = null)
{
    /// <summary>Confirms that the operation covers the whole database.</summary>
    public bool? All { get; init; }

    /// <summary>The time that a move adds. A negative one makes jobs earlier.</summary>
    [JsonPropertyName("by_ms")]
    public TimeSpan? By { get; init; }

    /// <summary>The maximum number of jobs that the operation covers; null for no limit.</summary>
    public long? Limit { get; init; }

    /// <summary>Whether the jobs are only counted.</summary>
    [JsonPropertyName("dry_run")]
    public bool IsDryRun { get; init; }
}

/// <summary>What a bulk operation does to each job.</summary>
[JsonConverter(typeof(SnakeCaseConverter<BulkAction>))]
public enum BulkAction
{
    /// <summary>Cancels an unfinished job.</summary>
    Cancel,

    /// <summary>Makes a waiting job due now.</summary>
    Run,

    /// <summary>Sends a dead or unknown job again.</summary>
    Redrive,

    /// <summary>Adds <see cref="BulkChange.By"/> to the time when a job is due.</summary>
    Move,

    /// <summary>Removes a job, so that its id is free.</summary>
    Delete,

    /// <summary>Sends a kept succeeded job again, as a new version.</summary>
    Replay,
}
