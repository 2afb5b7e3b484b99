namespace TimeMachine.Grains.Interfaces;

/// <summary>The forecast for one route.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.route-forecast")]
public sealed record RouteForecast
{
    /// <summary>The route's id.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The route's jobs.</summary>
    [Id(1)]
    public required ForecastCounts Due { get; init; }

    /// <summary>Whether the route is paused, so that no job is sent.</summary>
    [Id(2)]
    public bool IsPaused { get; init; }

    /// <summary>The route's limit of attempts in a second; null for none.</summary>
    [Id(3)]
    public int? RatePerSecond { get; init; }

    /// <summary>The effect of the route's rate and hours.</summary>
    [Id(4)]
    public required DelayEstimate Estimate { get; init; }
}
