namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>How long attempts have lasted until their response, report or timeout. Percentiles are rounded up by at
/// most a quarter.</summary>
/// <param name="P50Ms">The median, in milliseconds.</param>
/// <param name="P99Ms">The 99th percentile, in milliseconds.</param>
/// <param name="MaxMs">The highest value, in milliseconds.</param>
internal sealed record DurationResponse(long P50Ms, long P99Ms, long MaxMs)
{
    public static DurationResponse? Of(AttemptDuration? duration) =>
        duration is null ? null : new(duration.P50Ms, duration.P99Ms, duration.MaxMs);
}
