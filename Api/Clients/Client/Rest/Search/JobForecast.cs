namespace TimeMachine.Client;

/// <summary>When jobs are due, including those that schedules will create, and how long they will wait.</summary>
public sealed record JobForecast
{
    /// <summary>When the first step begins.</summary>
    public required DateTimeOffset From { get; init; }

    /// <summary>The length of all steps together.</summary>
    [JsonPropertyName("window_ms")]
    public required TimeSpan Window { get; init; }

    /// <summary>The length of a step. The last one may be shorter.</summary>
    [JsonPropertyName("step_ms")]
    public required TimeSpan Step { get; init; }

    /// <summary>The number of waiting jobs that were due before <see cref="From"/>.</summary>
    public required long Overdue { get; init; }

    /// <summary>For each step, the number of waiting jobs that exist.</summary>
    public required IReadOnlyList<long> Stored { get; init; }

    /// <summary>For each step, the number of jobs that schedules have not created yet.</summary>
    public required IReadOnlyList<long> Coming { get; init; }

    /// <summary>False if the counts come from a sample.</summary>
    [JsonPropertyName("exact")]
    public required bool IsExact { get; init; }

    /// <summary>The routes that have jobs in the window, ordered by id.</summary>
    public required IReadOnlyList<ForecastRoute> Routes { get; init; }

    /// <summary>The number of routes that count only in the totals, because there are too many.</summary>
    public int RoutesOmitted { get; init; }
}

/// <summary>The forecast for one route.</summary>
public sealed record ForecastRoute
{
    /// <summary>The id of the route.</summary>
    public required string Id { get; init; }

    /// <inheritdoc cref="JobForecast.Overdue"/>
    public required long Overdue { get; init; }

    /// <inheritdoc cref="JobForecast.Stored"/>
    public required IReadOnlyList<long> Stored { get; init; }

    /// <inheritdoc cref="JobForecast.Coming"/>
    public required IReadOnlyList<long> Coming { get; init; }

    /// <summary>Whether the route is paused, so that no job is sent.</summary>
    [JsonPropertyName("paused")]
    public bool IsPaused { get; init; }

    /// <summary>The route's limit of requests per second; null if it has none.</summary>
    [JsonPropertyName("rate_per_s")]
    public int? RatePerSecond { get; init; }

    /// <summary>The effect of the route's rate and hours.</summary>
    public required RouteDelay Estimate { get; init; }
}

/// <summary>Estimates the delay that a route's rate and hours cause, if each job needs one attempt.</summary>
public sealed record RouteDelay
{
    /// <summary>From when jobs wait over a second for the rate; null if they never do.</summary>
    public DateTimeOffset? OverRateFrom { get; init; }

    /// <summary>The number of jobs that are due while the route is closed.</summary>
    public long OutsideHours { get; init; }

    /// <summary>When the first of these jobs is due; null if there is none.</summary>
    public DateTimeOffset? OutsideHoursFrom { get; init; }

    /// <summary>The highest lateness, which counts from the opening. It is null if the route is paused, or needs more
    /// than a year for its jobs.</summary>
    [JsonPropertyName("lateness_max_ms")]
    public TimeSpan? LatenessMax { get; init; }

    /// <summary>The longest wait of a due job, including closed hours; null in the same cases.</summary>
    [JsonPropertyName("wait_max_ms")]
    public TimeSpan? WaitMax { get; init; }

    /// <summary>When the last job that waits over a second is sent; null in the same cases, and if no job waits.
    /// </summary>
    public DateTimeOffset? BacklogEndsAt { get; init; }

    /// <summary>The causes of delay that the estimate ignores, such as <c>lanes</c>.</summary>
    public IReadOnlyList<string>? LeftOut { get; init; }
}

/// <summary>The range of a forecast.</summary>
public sealed record ForecastOptions
{
    /// <summary>How far it looks ahead: a second to 7 days. Default: 24 hours.</summary>
    public TimeSpan? Window { get; init; }

    /// <summary>The length of a step. There are at most 1,440 steps, and by default 96.</summary>
    public TimeSpan? Step { get; init; }

    /// <summary>Counts only the route with this id.</summary>
    public string? Route { get; init; }
}
