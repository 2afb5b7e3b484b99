namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The longest lanes of a database.</summary>
/// <param name="Lanes">The lanes in which jobs wait, with the longest first.</param>
internal sealed record LanesResponse(IEnumerable<LaneSummaryResponse> Lanes);

/// <summary>A lane in which jobs wait.</summary>
internal readonly struct LaneSummaryResponse(LaneSummary summary)
{
    /// <summary>The collection of the lane's jobs.</summary>
    /// <example>orders</example>
    public string Collection => summary.Collection;

    /// <summary>The key of the lane.</summary>
    /// <example>customer-7</example>
    public string Key => summary.Lane.Key!;

    /// <summary>How many jobs of the lane may run at once.</summary>
    public int Concurrency => summary.Lane.Concurrency;

    /// <summary>The least time from the end of a job to the start of the next, in milliseconds.</summary>
    public long GapMs => summary.Lane.GapMs;

    /// <summary>The number of jobs that wait for a place, whether or not they are due.</summary>
    public long WaitingCount => summary.WaitingCount;

    /// <summary>The number of jobs that hold a place.</summary>
    public int HolderCount => summary.HolderCount;

    /// <summary>The job that has held its place longest. Absent for a moment between two jobs.</summary>
    public LaneBlockerResponse? Blocker => summary.Blocker is { } blocker ? new(blocker) : null;
}

/// <summary>A job that holds a place in its lane.</summary>
internal sealed class LaneBlockerResponse(LaneBlocker blocker)
{
    /// <summary>The id of the job.</summary>
    /// <example>{customer-7}invoice-3</example>
    public string Id => blocker.Id;

    /// <summary>The state of the job.</summary>
    public JobStatus State => blocker.State;

    /// <summary>The number of attempts, including one under way.</summary>
    public int AttemptCount => blocker.AttemptCount;

    /// <summary>When the next attempt is due, in milliseconds since 1970. Absent during an attempt.</summary>
    public long? NextAttemptAt => blocker.State == JobStatus.Claimed ? null : blocker.DueMs;
}
