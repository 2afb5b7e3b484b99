namespace TimeMachine.Client;

/// <summary>A bulk operation and its progress. A key without the scope <c>read</c> gets only its id, action and state.
/// </summary>
public sealed record BulkProgress
{
    /// <summary>Its id; null for a dry run, and after a direct cancel of a few jobs.</summary>
    public string? Id { get; init; }

    /// <summary>The database of its jobs.</summary>
    [JsonPropertyName("db")]
    public string? Database { get; init; }

    /// <summary>What happens to each job.</summary>
    public required BulkAction Action { get; init; }

    /// <summary>Whether it still runs.</summary>
    public required BulkState State { get; init; }

    /// <summary>The jobs that it covers.</summary>
    public JobSearch? Filter { get; init; }

    /// <summary>The time that a move adds; null for other actions.</summary>
    [JsonPropertyName("by_ms")]
    public TimeSpan? By { get; init; }

    /// <summary>The maximum number of jobs that it covers; null for no limit.</summary>
    public long? Limit { get; init; }

    /// <summary>The number of jobs just before the start; null if counting took too long.</summary>
    public long? Expected { get; init; }

    /// <summary>The number of jobs that it has changed so far.</summary>
    public long? Changed { get; init; }

    /// <summary>The number of jobs for which the action was no longer possible.</summary>
    public long? Skipped { get; init; }

    /// <summary>The name of the key or the token that has started it; null if that is unknown.</summary>
    public string? StartedBy { get; init; }

    /// <summary>When it was requested.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>When it ended; null while it runs.</summary>
    public DateTimeOffset? FinishedAt { get; init; }

    /// <summary>Why the operation may not have the intended effect; null for no reason. The client also logs it.
    /// </summary>
    public string? Warning { get; init; }
}

/// <summary>The states of a bulk operation.</summary>
[JsonConverter(typeof(SnakeCaseConverter<BulkState>))]
public enum BulkState
{
    /// <summary>The jobs were only counted.</summary>
    DryRun,

    /// <summary>It is changing jobs.</summary>
    Running,

    /// <summary>It has handled all of its jobs.</summary>
    Done,

    /// <summary>It was stopped before its end.</summary>
    Stopped,

    /// <summary>Only some vnodes have started it.</summary>
    Incomplete,
}

internal sealed record BulkProgressList(IReadOnlyList<BulkProgress> Operations);
