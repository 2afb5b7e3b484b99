namespace TimeMachine.Client;

/// <summary>The state of a lane.</summary>
/// <param name="Collection">The collection of its jobs.</param>
/// <param name="Key">Its key.</param>
/// <param name="Concurrency">How many of its jobs may run at once.</param>
/// <param name="Gap">The least time from the end of an attempt to the start of the next.</param>
/// <param name="WaitingCount">The number of jobs that wait for a slot, whether or not they are due.</param>
/// <param name="HolderCount">The number of jobs that hold a slot.</param>
/// <param name="Blocker">The job that has held its slot longest; null if no job holds one.</param>
public sealed record WaitingLane(
    string Collection,
    string Key,
    int Concurrency,
    [property: JsonPropertyName("gap_ms")] TimeSpan Gap,
    long WaitingCount,
    int HolderCount,
    BlockingJob? Blocker = null)
{
    /// <summary>The trigger time of the first job that waits for a slot; null unless it has passed.</summary>
    public DateTimeOffset? WaitingSince { get; init; }

    /// <summary>Whether <see cref="JobsClient.SetLaneLimitsAsync"/> has set the limits, so that no job changes them.
    /// </summary>
    [JsonPropertyName("fixed_limits")]
    public bool HasFixedLimits { get; init; }
}

/// <summary>A job that holds a slot in its lane.</summary>
/// <param name="Id">Its full id.</param>
/// <param name="State">Its state.</param>
/// <param name="AttemptCount">The number of attempts, including one in progress.</param>
/// <param name="NextAttemptAt">When it is due next; null during an attempt.</param>
public sealed record BlockingJob(string Id, JobState State, int AttemptCount, DateTimeOffset? NextAttemptAt = null);

internal sealed record WaitingLaneList(IReadOnlyList<WaitingLane> Lanes);

internal sealed record LaneLimits(int? Concurrency, [property: JsonPropertyName("gap_ms")] TimeSpan? Gap);

/// <summary>The part of a changed lane that every key gets, and the number of waiting jobs if it gets more.</summary>
internal sealed record LaneChange(
    string Collection,
    string Key,
    int Concurrency,
    [property: JsonPropertyName("gap_ms")] TimeSpan Gap,
    bool FixedLimits,
    long? WaitingCount = null)
{
    public WaitingLane ToLane() =>
        new(Collection, Key, Concurrency, Gap, WaitingCount: 0, HolderCount: 0) { HasFixedLimits = FixedLimits };
}
