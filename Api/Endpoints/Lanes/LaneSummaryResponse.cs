namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The state of a lane.</summary>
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

    /// <summary>The least time from the end of an attempt to the start of the next, in milliseconds.</summary>
    public long GapMs => summary.Lane.GapMs;

    /// <summary>True if <c>PUT /lane</c> has set the limits. No job can then change them.</summary>
    public bool FixedLimits => summary.HasFixedLimits;

    /// <summary>The trigger time of the first job that waits for a slot, in milliseconds since 1970. Absent unless it
    /// has passed.</summary>
    public long? WaitingSince => summary.WaitingSinceMs;

    /// <summary>The number of jobs that wait for a slot, whether or not they are due.</summary>
    public long WaitingCount => summary.WaitingCount;

    /// <summary>The number of jobs that hold a slot.</summary>
    public int HolderCount => summary.HolderCount;

    /// <summary>The job that has held its slot longest. Absent for a moment between two jobs.</summary>
    public LaneBlockerResponse? Blocker => summary.Blocker is { } blocker ? new(blocker) : null;
}
