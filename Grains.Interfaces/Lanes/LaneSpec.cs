namespace TimeMachine.Grains.Interfaces;

/// <summary>Puts a job into a lane. The jobs of a collection that have the same key run one at a time, in the order of
/// their trigger times. A limit that you set here applies to the whole lane, unless
/// <see cref="IJobsGrain.SetLaneLimitsAsync"/> has fixed the limits. The lane keeps a limit that you do not set.
/// </summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lane-spec")]
public sealed record LaneSpec
{
    /// <summary>The text between the braces of the job's id, as in <c>{customer-7}invoice-3</c>. It is required only
    /// if the job has no id.</summary>
    [Id(0)]
    public string? Key { get; init; }

    /// <summary>How many jobs of the lane may run at once: 1 to 64. With more than one, there is no order. In a lane
    /// that has a gap, more than one also needs a <see cref="GapMs"/> of 0.</summary>
    [Id(1)]
    public int Concurrency
    {
        get;
        init
        {
            field = value;
            IsConcurrencySet = true;
        }
    } = 1;

    /// <summary>The least time from the end of an attempt to the start of the next, in ms: at most 30 days. A gap
    /// sets the concurrency to 1.</summary>
    [Id(2)]
    public long GapMs
    {
        get;
        init
        {
            field = value;
            IsGapSet = true;
        }
    }

    /// <summary>If true, the limits above apply only to a lane that has none yet, neither from a job nor fixed ones.
    /// </summary>
    [Id(3)]
    public bool KeepsLimits { get; init; }

    /// <summary>If true, both limits above apply, also one that you have not set.</summary>
    [Id(4)]
    public bool NamesLimits { get; init; }

    [Id(5)]
    internal bool IsConcurrencySet { get; init; }

    [Id(6)]
    internal bool IsGapSet { get; init; }

    internal bool NamesConcurrency => NamesLimits || IsConcurrencySet || Concurrency > 1 || GapMs > 0;

    internal bool NamesGap => NamesLimits || IsGapSet || GapMs > 0;

    /// <summary>Compares the public properties, so that a lane that was read equals the one that was written.</summary>
    public bool Equals(LaneSpec? other) => other is not null
        && (Key, Concurrency, GapMs, KeepsLimits, NamesLimits)
        == (other.Key, other.Concurrency, other.GapMs, other.KeepsLimits, other.NamesLimits);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Key, Concurrency, GapMs);
}
