namespace TimeMachine.Api.Endpoints.Search;

/// <summary>The forecast for one route.</summary>
internal readonly struct RouteForecastResponse(RouteForecast route)
{
    /// <summary>The id of the route.</summary>
    public string Id => route.Id;

    /// <summary>The number of waiting jobs that were due before <c>from</c>.</summary>
    public long Overdue => route.Due.OverdueCount;

    /// <summary>For each step, the number of waiting jobs that exist.</summary>
    public IEnumerable<long> Stored => route.Due.Stored;

    /// <summary>For each step, the number of jobs that active schedules have not created yet.</summary>
    public IEnumerable<long> Coming => route.Due.Coming;

    /// <summary>True if the route is paused, so that no job is sent.</summary>
    public bool Paused => route.IsPaused;

    /// <summary>The highest number of requests per second. Absent if there is no limit.</summary>
    public int? RatePerS => route.RatePerSecond;

    /// <summary>The effect of the route's rate and hours.</summary>
    public DelayEstimateResponse Estimate => new(route.Estimate);
}
