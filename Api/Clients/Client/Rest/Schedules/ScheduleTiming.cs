namespace TimeMachine.Client;

/// <summary>When a schedule occurs. Set one of <see cref="Cron"/>, <see cref="Every"/>, <see cref="Interval"/>
/// and <see cref="Dates"/>.</summary>
public record ScheduleTiming
{
    /// <summary>Five fields, six fields with the second first, or a macro such as <c>@daily</c>.</summary>
    public string? Cron { get; init; }

    /// <summary>Reads <see cref="Cron"/> as another system does; null for the default rules.</summary>
    public CronDialect? Dialect { get; init; }

    /// <summary>A fixed interval of at least a second.</summary>
    [JsonPropertyName("every_ms")]
    public TimeSpan? Every { get; init; }

    /// <summary>One time of the interval. Default: <see cref="StartAt"/>, or else the second in which the schedule is
    /// created.</summary>
    public DateTimeOffset? AnchorAt { get; init; }

    /// <summary>A calendar interval: 1 to 1,000 of <see cref="Unit"/>, from <see cref="AnchorLocal"/> on.</summary>
    public int? Interval { get; init; }

    /// <summary>The unit of the calendar interval.</summary>
    public CalendarUnit? Unit { get; init; }

    /// <summary>The first local time of the calendar interval, in whole seconds. Its kind must be <see
    /// cref="DateTimeKind.Unspecified"/>.</summary>
    public DateTime? AnchorLocal { get; init; }

    /// <summary>Up to 1,000 local times in whole seconds. Their kind must be <see
    /// cref="DateTimeKind.Unspecified"/>.</summary>
    public IReadOnlyList<DateTime>? Dates { get; init; }

    /// <summary>The IANA or Windows id of the zone of all local times and dates, such as <c>Europe/Berlin</c>.
    /// Default: UTC.</summary>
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

/// <summary>The system by whose rules a cron expression is read.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CronDialect>))]
public enum CronDialect
{
    /// <summary>Five fields, as in crontab(5).</summary>
    [JsonStringEnumMemberName("crontab")]
    Crontab,

    /// <summary>The second comes first, a year may follow, and 1 is Sunday.</summary>
    [JsonStringEnumMemberName("quartz")]
    Quartz,

    /// <summary>The second comes first, and a day must match both day fields.</summary>
    [JsonStringEnumMemberName("spring")]
    Spring,

    /// <summary>The expression has five or six fields, and a day must match both day fields.</summary>
    [JsonStringEnumMemberName("hangfire")]
    Hangfire,

    /// <summary>Amazon EventBridge has five fields and the year. Weekday 1 is Sunday.</summary>
    [JsonStringEnumMemberName("aws")]
    Aws,
}

/// <summary>The unit of a calendar interval.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CalendarUnit>))]
public enum CalendarUnit
{
    /// <summary>Local days, which may have 23 or 25 hours.</summary>
    [JsonStringEnumMemberName("days")]
    Days,

    /// <summary>Seven local days.</summary>
    [JsonStringEnumMemberName("weeks")]
    Weeks,

    /// <summary>A month without the anchor's day uses its last day.</summary>
    [JsonStringEnumMemberName("months")]
    Months,

    /// <summary>Twelve months.</summary>
    [JsonStringEnumMemberName("years")]
    Years,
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
