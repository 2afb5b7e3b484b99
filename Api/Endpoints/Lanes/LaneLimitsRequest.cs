namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The limits of a lane. Unknown fields are refused.</summary>
[DisplayName("the limits of a lane")]
internal sealed record LaneLimitsRequest : IJsonBody<LaneLimitsRequest>
{
    /// <summary>How many jobs of the lane may run at once. With more than one, there is no order. Default: 1.</summary>
    [Range(1, Limits.LaneConcurrencyMax)]
    public long? Concurrency { get; set; }

    /// <summary>The least time from the end of an attempt to the start of the next, in milliseconds. At most 30 days.
    /// It needs a concurrency of 1. Default: 0.</summary>
    [Range(0, Limits.LaneGapMsMax)]
    public long? GapMs { get; set; }

    public LaneSpec ToSpec(string key) =>
        new() { Key = key, Concurrency = int.CreateSaturating(Concurrency ?? 1), GapMs = GapMs ?? 0 };
}
