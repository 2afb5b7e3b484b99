namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>A lane. The jobs of a collection that have the same key run one at a time, in the order of their trigger
/// times. A job keeps its slot until it is finished, also between attempts. A job sets the limits of the whole
/// lane, unless <c>PUT /lane</c> has fixed them.</summary>
[DisplayName("a lane")]
internal sealed record LaneSpecRequest
{
    /// <summary>The text between the braces of the job's id, as in <c>{customer-7}invoice-3</c>. Required only if the
    /// job has no id. The chosen id then begins with the key in braces.</summary>
    /// <example>customer-7</example>
    public string? Key { get; set; }

    /// <summary>How many jobs of the lane may run at once. With more than one, there is no order. Default: 1.</summary>
    [Range(1, Limits.LaneConcurrencyMax)]
    public long? Concurrency { get; set; }

    /// <summary>The least time from the end of an attempt to the start of the next, in milliseconds. At most 30 days.
    /// It needs a concurrency of 1. Default: 0.</summary>
    [Range(0, Limits.LaneGapMsMax)]
    public long? GapMs { get; set; }

    /// <param name="keepsLimits">Whether the request has the header <see cref="KeepLimitsHeaderAttribute"/>.</param>
    public LaneSpec ToSpec(bool keepsLimits)
    {
        var namesLimits = Concurrency is not null || GapMs is not null;
        return new LaneSpec
        {
            Key = Key,
            Concurrency = int.CreateSaturating(Concurrency ?? 1),
            GapMs = GapMs ?? 0,
            NamesLimits = namesLimits,
            KeepsLimits = keepsLimits && !namesLimits,
        };
    }
}
