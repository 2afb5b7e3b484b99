namespace TimeMachine.Grains.Interfaces;

/// <summary>A bulk operation and its progress.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.bulk-operation")]
public sealed record BulkOperation
{
    /// <summary>The id: 32 hexadecimal digits. Null for a dry run.</summary>
    [Id(0)]
    public string? Id { get; init; }

    /// <summary>The database of its jobs.</summary>
    [Id(1)]
    public required string Database { get; init; }

    /// <summary>The change that it makes to each job.</summary>
    [Id(2)]
    public required BulkKind Action { get; init; }

    /// <summary>The jobs that it covers, with the states that the action has implied.</summary>
    [Id(3)]
    public required JobSelector Selector { get; init; }

    /// <summary>For a move: the time that it adds to each due time, in ms.</summary>
    [Id(4)]
    public long? ByMs { get; init; }

    /// <summary>The most jobs that it covers; null for no limit.</summary>
    [Id(5)]
    public long? Limit { get; init; }

    /// <summary>How far it has come.</summary>
    [Id(6)]
    public BulkStatus State { get; init; }

    /// <summary>The number of jobs that were counted just before the start; null if counting took too long.</summary>
    [Id(7)]
    public long? ExpectedCount { get; init; }

    /// <summary>The number of jobs that it has changed.</summary>
    [Id(8)]
    public long ChangedCount { get; init; }

    /// <summary>The number of jobs that matched at the start, but for which the action was no longer
    /// possible.</summary>
    [Id(9)]
    public long SkippedCount { get; init; }

    /// <summary>When it was requested, in ms since 1970.</summary>
    [Id(10)]
    public long CreatedAtMs { get; init; }

    /// <summary>When it ended, in ms since 1970; null until then.</summary>
    [Id(11)]
    public long? FinishedAtMs { get; init; }

    /// <summary>The name of the key or subject that has started it; null if it is not known.</summary>
    [Id(12)]
    public string? StartedBy { get; init; }

    /// <summary>Why it has skipped jobs that the caller probably meant; usually null.</summary>
    [Id(13)]
    public string? Warning { get; init; }
}
