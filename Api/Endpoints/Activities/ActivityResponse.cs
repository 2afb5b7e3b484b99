namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>The attempts of a database in the last hour.</summary>
internal sealed class ActivityResponse(ActivityReply reply)
{
    /// <summary>The end of the hour, in milliseconds since 1970.</summary>
    /// <example>1893456000000</example>
    public long Now => reply.NowMs;

    /// <summary>False if attempts may be missing: a node did not respond, has crashed or left within the hour, or
    /// had no room to track them.</summary>
    public bool Complete => reply.IsComplete;

    /// <summary>The last 60 minutes, oldest first. The last one has not ended yet.</summary>
    public IEnumerable<ActivityMinuteResponse> Minutes => reply.Minutes.Select(
        static minute => new ActivityMinuteResponse(minute.AtMs, minute.SucceededCount, minute.FailedCount));

    /// <summary>The lateness of all routes. Absent if no request was sent.</summary>
    public LatenessResponse? Lateness => LatenessResponse.Of(reply.Lateness);

    /// <summary>The jobs that have expired, even if they are no longer stored. A node forgets its count when it
    /// restarts.</summary>
    public long Expired => reply.ExpiredCount;

    /// <summary>The routes: held ones first, then by failed attempts, dead jobs, succeeded attempts, and id.</summary>
    [MaxLength(ActivityReply.RoutesMax)]
    public IEnumerable<RouteActivityResponse> Routes =>
        reply.Routes.Select(static route => new RouteActivityResponse(route));
}

/// <summary>The attempts that ended in one minute.</summary>
/// <param name="At">The start of the minute, in milliseconds since 1970.</param>
/// <param name="Succeeded">The attempts that the recipient accepted.</param>
/// <param name="Failed">All other attempts, including those without a connection.</param>
internal sealed record ActivityMinuteResponse(long At, long Succeeded, long Failed);

/// <summary>How late requests were sent. Percentiles are rounded up by at most a quarter.</summary>
/// <param name="P50Ms">The median, in milliseconds.</param>
/// <param name="P99Ms">The 99th percentile, in milliseconds.</param>
/// <param name="MaxMs">The highest value, in milliseconds.</param>
internal sealed record LatenessResponse(long P50Ms, long P99Ms, long MaxMs)
{
    public static LatenessResponse? Of(Lateness? lateness) =>
        lateness is null ? null : new(lateness.P50Ms, lateness.P99Ms, lateness.MaxMs);
}
