namespace TimeMachine.Grains.Interfaces;

/// <summary>The state of a lane.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lane-summary")]
public sealed record LaneSummary
{
    /// <summary>The collection of the lane's jobs.</summary>
    [Id(0)]
    public required string Collection { get; init; }

    /// <summary>The lane's key and the limits in force.</summary>
    [Id(1)]
    public required LaneSpec Lane { get; init; }

    /// <summary>The number of jobs that wait for a slot, whether or not they are due.</summary>
    [Id(2)]
    public long WaitingCount { get; init; }

    /// <summary>The number of jobs that hold a slot.</summary>
    [Id(3)]
    public int HolderCount { get; init; }

    /// <summary>The job that has held its slot longest; null for a moment between two jobs.</summary>
    [Id(4)]
    public LaneBlocker? Blocker { get; init; }

    /// <summary>The trigger time of the first job that waits for a place, in ms since 1970; null unless it has passed.
    /// </summary>
    [Id(5)]
    public long? WaitingSinceMs { get; init; }

    /// <summary>Whether <see cref="IJobsGrain.SetLaneLimitsAsync"/> has set the limits.</summary>
    [Id(6)]
    public bool HasFixedLimits { get; init; }
}

/// <summary>A job that holds a slot in its lane.</summary>
/// <param name="Id">The job's id.</param>
/// <param name="State">Scheduled, claimed or retrying.</param>
/// <param name="AttemptCount">The number of attempts, including one in progress.</param>
/// <param name="DueMs">When the present or next attempt is due, in ms since 1970.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lane-blocker")]
public sealed record LaneBlocker(
    [property: Id(0)] string Id,
    [property: Id(1)] JobStatus State,
    [property: Id(2)] int AttemptCount,
    [property: Id(3)] long DueMs);
