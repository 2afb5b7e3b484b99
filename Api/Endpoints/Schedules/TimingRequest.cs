using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>The fields that a schedule and a preview share.</summary>
internal abstract record TimingRequest
{
    /// <summary>Five fields (minute, hour, day of the month, month, day of the week), six fields with the second first,
    /// or a macro such as <c>@daily</c>.</summary>
    /// <example>30 9 * * MON-FRI</example>
    public string? Cron { get; set; }

    /// <summary>A fixed interval, in milliseconds. Changes of the clock do not affect it.</summary>
    [Range(Limits.EveryMsMin, Limits.HorizonMs)]
    public long? EveryMs { get; set; }

    /// <summary>One time of the interval: milliseconds since 1970, or an RFC 3339 time. Default: <c>start_at</c>, or
    /// else the second in which the schedule is created.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? AnchorAt { get; set; }

    /// <summary>Local times without an offset, such as <c>2027-01-05T09:00</c>.</summary>
    [MaxLength(Limits.ScheduleDatesMax)]
    public List<string>? Dates { get; set; }

    /// <summary>The IANA time zone of all local times and dates. Default: <c>UTC</c>.</summary>
    /// <example>Europe/Berlin</example>
    public string? TimeZone { get; set; }

    /// <summary>No occurrence is before this time: milliseconds since 1970, or an RFC 3339 time.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? StartAt { get; set; }

    /// <summary>No occurrence is after this time: milliseconds since 1970, or an RFC 3339 time.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? EndAt { get; set; }

    /// <summary>The schedule ends after this many jobs. Skipped times, runs and backfills do not count.</summary>
    [Range(1, int.MaxValue)]
    public long? Count { get; set; }

    /// <summary>Local dates without occurrences, such as <c>2027-12-24</c>.</summary>
    [MaxLength(Limits.ScheduleDatesMax)]
    public List<string>? ExcludeDates { get; set; }

    public ScheduleTiming ToTiming() => new()
    {
        Cron = Cron,
        EveryMs = EveryMs,
        AnchorMs = AnchorAt,
        Dates = [.. Dates ?? []],
        TimeZone = TimeZone ?? "UTC",
        StartMs = StartAt,
        EndMs = EndAt,
        Count = Count,
        ExcludeDates = [.. ExcludeDates ?? []],
    };
}
