namespace TimeMachine.Grains.Interfaces;

/// <summary>A bulk operation to start.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.bulk-spec")]
public sealed record BulkSpec
{
    /// <summary>The change to make to each job.</summary>
    [Id(0)]
    public required BulkKind Action { get; init; }

    /// <summary>The jobs to change. Without states, a cancel takes all unfinished jobs, a run scheduled and retrying
    /// ones, a move scheduled ones, a redrive dead and unknown ones, a replay delivered ones, and a delete all.
    /// </summary>
    [Id(1)]
    public JobSelector Selector { get; init; } = new();

    /// <summary>Must be true if the selector has no condition, so that a forgotten one changes nothing.</summary>
    [Id(2)]
    public bool IsForAll { get; init; }

    /// <summary>For a move: the time to add to each due time, in ms. It may be negative, and is at most 100
    /// years.</summary>
    [Id(3)]
    public long? ByMs { get; init; }

    /// <summary>The most jobs to cover, at least 1; null for no limit. It is unspecified which jobs these
    /// are.</summary>
    [Id(4)]
    public long? Limit { get; init; }

    /// <summary>True to count the jobs, and change nothing.</summary>
    [Id(5)]
    public bool IsDryRun { get; init; }

    /// <summary>Who starts it: a name of 1 to 256 code points. Only a client with all scopes can choose it. By default,
    /// it is the name of the client's key.</summary>
    [Id(6)]
    public string? StartedBy { get; init; }

    /// <summary>True lets a cancel by tags end a few waiting jobs at once. Such an operation is done, has no id, and is
    /// not stored. Repeat a request without it.</summary>
    [Id(7)]
    public bool MayBeDirect { get; init; }
}
