namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The limits of a lane. Unknown fields are refused.</summary>
[DisplayName("the limits of a lane")]
internal sealed record LaneLimitsRequest : IJsonBody<LaneLimitsRequest>
{
    /// <summary>How many jobs of the lane may run at once. With more than one, there is no order. In a lane
    /// that has a gap, more than one also needs a <c>gap_ms</c> of 0.</summary>
    [Range(1, Limits.LaneConcurrencyMax)]
    public long? Concurrency { get; set; }

    /// <summary>The least time from the end of an attempt to the start of the next, in milliseconds. At most 30 days.
    /// A gap sets the concurrency to 1.</summary>
    [Range(0, Limits.LaneGapMsMax)]
    public long? GapMs { get; set; }

    public LaneSpec ToSpec(string key)
    {
        var lane = new LaneSpec { Key = key };
        lane = Concurrency is { } slots ? lane with { Concurrency = int.CreateSaturating(slots) } : lane;
        return GapMs is { } gapMs ? lane with { GapMs = gapMs } : lane;
    }
}
