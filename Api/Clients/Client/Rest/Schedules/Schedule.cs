namespace TimeMachine.Client;

/// <summary>A stored schedule. To change it, pass a changed copy to <see cref="SchedulesClient.PutAsync"/>.</summary>
/// <remarks>If the API key lacks the scope <c>read</c>, the result of a change has no times, counts or jobs. After a
/// patch, a pause or a resume it has no definition either: its route and its data are empty.</remarks>
public sealed record Schedule : ScheduleSpec
{
    /// <summary>The database that it is in.</summary>
    [JsonPropertyName("db")]
    public string? Database { get; init; }

    /// <summary>The collection of the schedule and its jobs.</summary>
    public string? Collection { get; init; }

    /// <summary>When it was created.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>The time by which <see cref="Recurrence.Jitter"/> delays each of its jobs.</summary>
    [JsonPropertyName("delay_ms")]
    public TimeSpan Delay { get; init; }

    /// <summary>Whether it creates jobs.</summary>
    public required ScheduleState State { get; init; }

    /// <summary>Rises with each change of the definition, each pause and each resume.</summary>
    public required long Version { get; init; }

    /// <summary>The next times without a job: ten, or one in a list. Empty during a pause.</summary>
    public required IReadOnlyList<ScheduleTime> Next { get; init; }

    /// <summary>The number of jobs that it has created, without runs and backfills.</summary>
    public long CreatedCount { get; init; }

    /// <summary>The number of times that got no job.</summary>
    public long SkippedCount { get; init; }

    /// <summary>The ten newest runs of skipped times, oldest first.</summary>
    public required IReadOnlyList<SkippedTimes> Skipped { get; init; }

    /// <summary>The ids of up to eight of its newest unfinished jobs.</summary>
    public required IReadOnlyList<string> OpenJobs { get; init; }

    /// <summary>Its newest finished jobs, in the order in which they finished.</summary>
    public required IReadOnlyList<FinishedJob> FinishedJobs { get; init; }

    /// <summary>The 32 newest ranges that a backfill leaves out.</summary>
    public IReadOnlyList<FilledTimes>? Filled { get; init; }

    /// <summary>The timing in plain English.</summary>
    public string? Description { get; init; }

    /// <summary>Why the times may not be the intended ones, and what to do; otherwise null.</summary>
    public string? Warning { get; init; }

    /// <summary>Why an active schedule runs no jobs now: <c>clock</c>, <c>route</c>, <c>job</c> or
    /// <c>route_deleted</c>. Otherwise null.</summary>
    public string? WaitingFor { get; init; }

    /// <summary>When the job of its newest successful time ended. Without <see cref="Recurrence.Alert"/>, it is
    /// known only while that job is kept.</summary>
    public DateTimeOffset? LastSuccessAt { get; init; }

    /// <summary>Whether it has missed the deadline of its alert, and has not succeeded since.</summary>
    [JsonPropertyName("overdue")]
    public bool IsOverdue { get; init; }

    /// <summary>The missed deadline; null unless it is overdue.</summary>
    public DateTimeOffset? OverdueSince { get; init; }
}

/// <summary>The states of a schedule.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ScheduleState>))]
public enum ScheduleState
{
    /// <summary>It creates jobs.</summary>
    [JsonStringEnumMemberName("active")]
    Active,

    /// <summary>It creates no jobs until it is resumed.</summary>
    [JsonStringEnumMemberName("paused")]
    Paused,

    /// <summary>It has no more times.</summary>
    [JsonStringEnumMemberName("finished")]
    Finished,
}

/// <summary>One time of a schedule.</summary>
/// <param name="At">The nominal time.</param>
/// <param name="Local">The same time in the schedule's zone, in RFC 3339.</param>
/// <param name="JobId">The id that its job will have; null in a preview.</param>
public sealed record ScheduleTime(DateTimeOffset At, string Local, string? JobId = null);

/// <summary>Consecutive times that got no job, for the same reason.</summary>
/// <param name="Reason">Such as <c>outage</c>, <c>paused</c> or <c>overlap</c>.</param>
/// <param name="Count">The number of times.</param>
/// <param name="FirstAt">The first nominal time.</param>
/// <param name="LastAt">The last nominal time.</param>
public sealed record SkippedTimes(string Reason, long Count, DateTimeOffset FirstAt, DateTimeOffset LastAt);

/// <summary>A range of nominal times, including both ends, in which each time has had its job.</summary>
public sealed record FilledTimes(DateTimeOffset FirstAt, DateTimeOffset LastAt);

/// <summary>The id of a schedule's finished job, and how it ended.</summary>
public sealed record FinishedJob(string Id, JobState State);

/// <summary>The result of a backfill.</summary>
/// <param name="CreatedCount">The number of jobs that were created.</param>
/// <param name="FilledCount">The number of times that had already had their jobs; -1 if the API key lacks the scope
/// <c>read</c>.</param>
public sealed record BackfillResult(int CreatedCount, int FilledCount)
{
    /// <summary>Why the jobs are not sent now, such as a paused route; otherwise null.</summary>
    public string? Warning { get; init; }
}

internal sealed record BackfillChange(int CreatedCount, int FilledCount = -1, string? Warning = null);

/// <summary>The part of a pause's or resume's response that every key gets, and the route if it gets more.</summary>
internal sealed record ScheduleChange(string Id, ScheduleState State, long Version, string? Route = null)
{
    public Schedule ToSchedule() => new()
    {
        Id = Id,
        State = State,
        Version = Version,
        Route = "",
        Meta = "",
        Next = [],
        Skipped = [],
        OpenJobs = [],
        FinishedJobs = [],
    };
}

internal sealed record BackfillRange(DateTimeOffset From, DateTimeOffset To);

internal sealed record SchedulePage(IReadOnlyList<Schedule> Schedules, string? Cursor);

/// <summary>The next times of a timing, and what it means.</summary>
/// <param name="Times">Fewer than requested if the timing ends.</param>
/// <param name="Description">The timing in plain English.</param>
/// <param name="Warning">Why the times may not be the intended ones, and what to do; otherwise null.</param>
public sealed record ScheduleTimes(
    IReadOnlyList<ScheduleTime> Times, string? Description = null, string? Warning = null)
{
    /// <summary>The version of the time-zone data that the node used.</summary>
    public string? TimeZoneData { get; init; }

    /// <summary>Whether the dialects differ on the expression, so that a schedule cannot be given it without one.
    /// <see cref="Warning"/> then has the exact forms.</summary>
    [JsonPropertyName("ambiguous")]
    public bool IsAmbiguous { get; init; }
}

internal sealed record ScheduleDeletion(string Id);
