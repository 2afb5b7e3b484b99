namespace TimeMachine.Api.Endpoints.Search;

/// <summary>Estimates the delay that a route's rate and hours cause, if each job needs one attempt. Times are in
/// milliseconds since 1970.</summary>
internal readonly struct DelayEstimateResponse(DelayEstimate estimate)
{
    /// <summary>From when jobs wait over a second for the rate. Absent if they never do.</summary>
    public long? OverRateFrom => estimate.OverRateFromMs;

    /// <summary>The number of jobs that are due while the route is closed.</summary>
    public long OutsideHours => estimate.OutsideHoursCount;

    /// <summary>When the first of these jobs is due. Absent if there is none.</summary>
    public long? OutsideHoursFrom => estimate.OutsideHoursFromMs;

    /// <summary>The highest <c>lateness_ms</c>, which counts from the opening. Absent if the route is paused, or needs
    /// more than a year for its jobs.</summary>
    public long? LatenessMaxMs => estimate.LatenessMaxMs;

    /// <summary>The longest wait of a due job, with closed hours. Absent in the same cases.</summary>
    public long? WaitMaxMs => estimate.WaitMaxMs;

    /// <summary>When the last job that waits over a second is sent. Absent in the same cases, and if no job waits
    /// for the rate or hours.</summary>
    public long? BacklogEndsAt => estimate.BacklogEndMs;

    /// <summary>The causes that the estimate ignores, so jobs may wait longer: <c>lanes</c>, <c>retries</c>, the speed
    /// of the <c>recipient</c> or <c>workers</c>, <c>expiry</c>, <c>overlap</c>, <c>new_jobs</c> and <c>bursts</c>.
    /// It also has <c>concurrency</c>, <c>claims_max</c> and <c>prefer_new</c> if they are set.</summary>
    public IEnumerable<string>? LeftOut => estimate.LeftOut.IsDefaultOrEmpty ? null : estimate.LeftOut;
}
