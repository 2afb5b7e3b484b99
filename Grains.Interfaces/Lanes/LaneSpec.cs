namespace TimeMachine.Grains.Interfaces;

/// <summary>Puts a job into a lane. The jobs of a collection that have the same key run one at a time, in the order of
/// their trigger times. A job that is written sets the limits of the whole lane, unless it has
/// <see cref="KeepsLimits"/>, or <see cref="IJobsGrain.SetLaneLimitsAsync"/> has fixed them.</summary>
/// <remarks>It needs feature level 4. A node of version 0.2.0 ignores it, so use it only after the upgrade.</remarks>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lane-spec")]
public sealed record LaneSpec
{
    /// <summary>The text between the braces of the job's id, as in <c>{customer-7}invoice-3</c>. It is required only
    /// if the job has no id.</summary>
    [Id(0)]
    public string? Key { get; init; }

    /// <summary>How many jobs of the lane may run at once: 1 to 64. With more than one, there is no order.</summary>
    [Id(1)]
    public int Concurrency { get; init; } = 1;

    /// <summary>The least time from the end of an attempt to the start of the next, in ms: at most 30 days. It needs
    /// a concurrency of 1.</summary>
    [Id(2)]
    public long GapMs { get; init; }

    /// <summary>If true, the limits above apply only to a lane that has none yet, neither from a job nor fixed ones.
    /// Below feature level 5 it has no effect.</summary>
    [Id(3)]
    public bool KeepsLimits { get; init; }

    /// <summary>Whether the caller has chosen the limits above. Otherwise a job gets a warning if their defaults
    /// replace other limits.</summary>
    [Id(4)]
    public bool NamesLimits { get; init; }
}
