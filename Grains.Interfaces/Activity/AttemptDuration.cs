namespace TimeMachine.Grains.Interfaces;

/// <summary>How long attempts have lasted until their response, report or timeout. Percentiles are rounded up by at
/// most a quarter.</summary>
/// <param name="P50Ms">The median, in ms.</param>
/// <param name="P99Ms">The 99th percentile, in ms.</param>
/// <param name="MaxMs">The highest value, in ms.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.attempt-duration")]
public sealed record AttemptDuration(
    [property: Id(0)] long P50Ms, [property: Id(1)] long P99Ms, [property: Id(2)] long MaxMs);
