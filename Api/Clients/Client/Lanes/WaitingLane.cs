namespace TimeMachine.Client;

/// <summary>A lane in which jobs wait.</summary>
/// <param name="Collection">The collection of its jobs.</param>
/// <param name="Key">Its key.</param>
/// <param name="Concurrency">How many of its jobs may run at once.</param>
/// <param name="Gap">The least time from the end of a job to the start of the next.</param>
/// <param name="WaitingCount">The number of jobs that wait for a place, whether or not they are due.</param>
/// <param name="HolderCount">The number of jobs that hold a place.</param>
/// <param name="Blocker">The job that has held its place longest; null for a moment between two jobs.</param>
public sealed record WaitingLane(
    string Collection,
    string Key,
    int Concurrency,
    [property: JsonPropertyName("gap_ms")] TimeSpan Gap,
    long WaitingCount,
    int HolderCount,
    BlockingJob? Blocker = null);

/// <summary>A job that holds a place in its lane.</summary>
/// <param name="Id">Its full id.</param>
/// <param name="State">Its state.</param>
/// <param name="AttemptCount">The number of attempts, including one in progress.</param>
/// <param name="NextAttemptAt">When it is due next; null during an attempt.</param>
public sealed record BlockingJob(string Id, JobState State, int AttemptCount, DateTimeOffset? NextAttemptAt = null);

internal sealed record WaitingLaneList(IReadOnlyList<WaitingLane> Lanes);
