namespace TimeMachine.Client;

/// <summary>The timing of a schedule, and its policies.</summary>
public record Recurrence : ScheduleTiming
{
    /// <summary>Which of the times that passed during a pause or an outage get a job. Default: the latest.</summary>
    public MissedPolicy? Missed { get; init; }

    /// <summary>How far <see cref="MissedPolicy.All"/> reaches back. Default: a day.</summary>
    [JsonPropertyName("missed_window_ms")]
    public TimeSpan? MissedWindow { get; init; }

    /// <summary>What happens to a time while an earlier job is unfinished. Default: it gets its job.</summary>
    public OverlapPolicy? Overlap { get; init; }

    /// <summary>Whether the job of a new time cancels the earlier jobs that wait for a retry. They then do not count
    /// for <see cref="Overlap"/>. Default: false.</summary>
    public bool? ReplaceRetries { get; init; }

    /// <summary>Delays all jobs by one fixed amount of up to this time, which differs between schedules. At most a
    /// day.</summary>
    [JsonPropertyName("jitter_ms")]
    public TimeSpan? Jitter { get; init; }

    /// <summary>How many finished jobs are kept: 1 to 1,000. Default: 10.</summary>
    public int? KeepLast { get; init; }

    /// <summary>A job expires if it cannot be sent within this time after its trigger time; null for never.</summary>
    [JsonPropertyName("expire_after_ms")]
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>Whether <see cref="Missed"/> also applies while the route is paused. Default: false.</summary>
    public bool? PauseWithRoute { get; init; }

    /// <summary>Up to 8 tags that each job gets; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>Reports that the schedule has not succeeded in time; null for no alerts.</summary>
    public OverdueAlert? Alert { get; init; }
}

/// <summary>Creates one job if neither a time's job nor a later one succeeds before a deadline.</summary>
/// <param name="After">The time from when a job is due to its deadline: at least a second. Time outside the hours of
/// the schedule's route does not count.</param>
/// <param name="Route">The id of the route that gets the alert. In .NET, the handler of
/// <see cref="JobNotification"/> receives it.</param>
public sealed record OverdueAlert([property: JsonPropertyName("after_ms")] TimeSpan After, string Route)
{
    /// <summary>Whether the route gets a second job when the schedule is no longer overdue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnRecovery { get; init; }
}

/// <summary>Which of the times that passed during a pause or an outage get a job.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MissedPolicy>))]
public enum MissedPolicy
{
    /// <summary>Only the latest.</summary>
    [JsonStringEnumMemberName("latest")]
    Latest,

    /// <summary>All within <see cref="Recurrence.MissedWindow"/>.</summary>
    [JsonStringEnumMemberName("all")]
    All,

    /// <summary>None.</summary>
    [JsonStringEnumMemberName("none")]
    None,
}

/// <summary>What happens to a time while an earlier job of its schedule is unfinished.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<OverlapPolicy>))]
public enum OverlapPolicy
{
    /// <summary>It gets its job.</summary>
    [JsonStringEnumMemberName("allow")]
    Allow,

    /// <summary>It is skipped.</summary>
    [JsonStringEnumMemberName("skip")]
    Skip,

    /// <summary>It gets its job when the earlier one has finished.</summary>
    [JsonStringEnumMemberName("wait")]
    Wait,
}
