namespace TimeMachine.Grains.Interfaces;

/// <summary>The window of a forecast. It begins now.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.forecast-spec")]
public sealed record ForecastSpec
{
    /// <summary>The length, in ms: 1,000 to 7 days. Default: 24 hours.</summary>
    [Id(0)]
    public long? WindowMs { get; init; }

    /// <summary>The width of a step, in ms, for at most 1,440 steps. Default: the width for 96 steps.</summary>
    [Id(1)]
    public long? StepMs { get; init; }

    /// <summary>The id of the only route to count; null for all routes.</summary>
    [Id(2)]
    public string? Route { get; init; }
}
