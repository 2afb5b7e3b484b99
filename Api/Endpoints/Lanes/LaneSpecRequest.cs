namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>A lane. The jobs of a collection that have the same key run one at a time, in the order of their trigger
/// times. A job keeps its slot until it is finished, also between attempts. A limit that a job names applies to the
/// whole lane, unless <c>PUT /lane</c> has fixed the limits. The lane keeps a limit that the job does not name.
/// </summary>
[DisplayName("a lane")]
internal sealed record LaneSpecRequest
{
    /// <summary>The text between the braces of the job's id, as in <c>{customer-7}invoice-3</c>. Required only if the
    /// job has no id. The chosen id then begins with the key in braces.</summary>
    /// <example>customer-7</example>
    public string? Key { get; set; }

    /// <summary>How many jobs of the lane may run at once. With more than one, there is no order. In a lane that has a
    /// gap, more than one also needs a <c>gap_ms</c> of 0. Default: as in the lane, and 1 for a new lane.</summary>
    [Range(1, Limits.LaneConcurrencyMax)]
    public long? Concurrency { get; set; }

    /// <summary>The least time from the end of an attempt to the start of the next, in milliseconds. At most 30 days.
    /// A gap sets the concurrency to 1. Default: as in the lane, and 0 for a new lane.</summary>
    [Range(0, Limits.LaneGapMsMax)]
    public long? GapMs { get; set; }

    public LaneSpec ToSpec()
    {
        var lane = new LaneSpec { Key = Key, KeepsLimits = Concurrency is null && GapMs is null };
        lane = Concurrency is { } count ? lane with { Concurrency = int.CreateSaturating(count) } : lane;
        return GapMs is { } gapMs ? lane with { GapMs = gapMs } : lane;
    }
}
