namespace TimeMachine.Client;

/// <summary>When a schedule occurs. Set one of <see cref="Cron"/>, <see cref="Every"/> and <see
/// cref="Dates"/>.</summary>
public record ScheduleTiming
{
    /// <summary>Five fields, six fields with the second first, or a macro such as <c>@daily</c>.</summary>
    public string? Cron { get; init; }

    /// <summary>A fixed interval of at least a second.</summary>
    [JsonPropertyName("every_ms")]
    public TimeSpan? Every { get; init; }

    /// <summary>One time of the interval. Default: <see cref="StartAt"/>, or else the second in which the schedule is
    /// created.</summary>
    public DateTimeOffset? AnchorAt { get; init; }

    /// <summary>Up to 1,000 local times in whole seconds. Their kind must be <see
    /// cref="DateTimeKind.Unspecified"/>.</summary>
    public IReadOnlyList<DateTime>? Dates { get; init; }

    /// <summary>The IANA id of the zone of all local times and dates, such as <c>Europe/Berlin</c>. Default:
    /// UTC.</summary>
    public string? TimeZone { get; init; }

    /// <summary>No occurrence is before this time.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>No occurrence is after this time.</summary>
    public DateTimeOffset? EndAt { get; init; }

    /// <summary>The schedule ends after this many jobs. Skipped times, runs and backfills do not count.</summary>
    public long? Count { get; init; }

    /// <summary>Up to 1,000 local dates without occurrences.</summary>
    public IReadOnlyList<DateOnly>? ExcludeDates { get; init; }
}

internal sealed record PreviewSpec : ScheduleTiming
{
    public PreviewSpec()
    {
    }

    internal PreviewSpec(ScheduleTiming timing)
        : base(timing)
    {
    }

    public int Limit { get; init; }

    public DateTimeOffset? After { get; init; }
}
