using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>When the jobs of a database are due, and how long they will wait.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.forecast-reply")]
public sealed record ForecastReply : Reply
{
    /// <summary>The start of the first step, in ms since 1970.</summary>
    [Id(0)]
    public long FromMs { get; init; }

    /// <summary>The length of the window, in ms.</summary>
    [Id(1)]
    public long WindowMs { get; init; }

    /// <summary>The width of a step, in ms. The last one may be shorter.</summary>
    [Id(2)]
    public long StepMs { get; init; }

    /// <summary>The jobs of all routes together, or of the chosen route.</summary>
    [Id(3)]
    public ForecastCounts Total { get; init; } = new();

    /// <summary>The routes that have jobs in the window, ordered by id.</summary>
    [Id(4)]
    public ImmutableArray<RouteForecast> Routes { get; init; } = [];

    /// <summary>The number of routes that count only in <see cref="Total"/>, because there are too many.</summary>
    [Id(5)]
    public int OmittedRouteCount { get; init; }

    /// <summary>False if the counts are extrapolated from a sample.</summary>
    [Id(6)]
    public bool IsExact { get; init; }
}
