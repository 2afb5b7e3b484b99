namespace TimeMachine.Api.Endpoints.Search;

/// <summary>When jobs are due, and how long they will wait. The counts include all routes, or the chosen one.
/// </summary>
internal readonly struct ForecastResponse(ForecastReply reply)
{
    /// <summary>The start of the first step, in milliseconds since 1970.</summary>
    public long From => reply.FromMs;

    /// <summary>The length of the window, in milliseconds.</summary>
    public long WindowMs => reply.WindowMs;

    /// <summary>The width of a step, in milliseconds. The last one may be shorter.</summary>
    public long StepMs => reply.StepMs;

    /// <summary>The number of waiting jobs that were due before <c>from</c>.</summary>
    public long Overdue => reply.Total.OverdueCount;

    /// <summary>For each step, the number of waiting jobs that exist.</summary>
    public IEnumerable<long> Stored => reply.Total.Stored;

    /// <summary>For each step, the number of jobs that active schedules have not created yet.</summary>
    public IEnumerable<long> Coming => reply.Total.Coming;

    /// <summary>False if the counts are extrapolated from a sample.</summary>
    public bool Exact => reply.IsExact;

    /// <summary>The routes that have jobs in the window, ordered by id.</summary>
    public IEnumerable<RouteForecastResponse> Routes =>
        reply.Routes.Select(static route => new RouteForecastResponse(route));

    /// <summary>The number of routes that count only in the totals, because there are too many.</summary>
    public int RoutesOmitted => reply.OmittedRouteCount;
}
