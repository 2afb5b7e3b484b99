using TimeMachine.Api.Endpoints.Lanes;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>A schedule.</summary>
internal readonly struct ScheduleResponse(CollectionName name, Schedule schedule) : IVersioned
{
    /// <summary>The id of the schedule.</summary>
    /// <example>swagger-1</example>
    public string Id => Spec.Id;

    /// <summary>The database of the schedule.</summary>
    /// <example>demo</example>
    public string Db => name.Database;

    /// <summary>The collection of the schedule and its jobs.</summary>
    /// <example>orders</example>
    public string Collection => name.Collection;

    /// <summary><c>finished</c> means that no time is left.</summary>
    [AllowedValues("active", "paused", "finished")]
    public string State => WordOf(schedule.State);

    /// <summary>Why an active schedule runs no jobs now: the <c>clock</c> was set back, its <c>route</c> is paused, an
    /// earlier <c>job</c> is unfinished, or <c>route_deleted</c>. Otherwise absent.</summary>
    [AllowedValues("clock", "route", "job", "route_deleted")]
    public string? WaitingFor => schedule.WaitingFor;

    /// <summary>The version. It rises with each change of the definition, each pause and each resume.</summary>
    /// <example>65536</example>
    public long Version => schedule.Version;

    /// <summary>The timing in plain English. The wording may change.</summary>
    /// <example>At 09:30 on Monday to Friday (Europe/Berlin)</example>
    public string? Description => schedule.Description;

    /// <summary>Why the schedule may not do what is intended, and what to do. Usually absent.</summary>
    public string? Warning => schedule.Warning;

    /// <summary>The cron expression, if it has one.</summary>
    /// <example>30 9 * * MON-FRI</example>
    public string? Cron => Spec.Timing.Cron;

    /// <summary>The system by whose rules <c>cron</c> is read. Absent for the default rules.</summary>
    [AllowedValues("crontab", "quartz", "spring", "hangfire", "aws")]
    public string? Dialect => Spec.Timing.Dialect is { } dialect ? WordOf(dialect) : null;

    /// <summary>The interval in milliseconds, if it has one.</summary>
    public long? EveryMs => Spec.Timing.EveryMs;

    /// <summary>One time of the interval, in milliseconds since 1970.</summary>
    public long? AnchorAt => Spec.Timing.AnchorMs;

    /// <summary>The number of units of its calendar interval, if it has one.</summary>
    public int? Interval => Spec.Timing.Interval;

    /// <summary>The unit of <c>interval</c>.</summary>
    [AllowedValues("days", "weeks", "months", "years")]
    public string? Unit => Spec.Timing.Unit is { } unit ? WordOf(unit) : null;

    /// <summary>The first local time of <c>interval</c>.</summary>
    public string? AnchorLocal => Spec.Timing.AnchorLocal;

    /// <summary>The local times, if it has a list.</summary>
    public IEnumerable<string>? Dates => Spec.Timing.Dates.IsEmpty ? null : Spec.Timing.Dates;

    /// <summary>The IANA time zone.</summary>
    /// <example>Europe/Berlin</example>
    public string TimeZone => Spec.Timing.TimeZone;

    /// <summary>No occurrence is before this time, in milliseconds since 1970.</summary>
    public long? StartAt => Spec.Timing.StartMs;

    /// <summary>No occurrence is after this time, in milliseconds since 1970.</summary>
    public long? EndAt => Spec.Timing.EndMs;

    /// <summary>The schedule ends when <c>created_count</c> reaches this number.</summary>
    public long? Count => Spec.Timing.Count;

    /// <summary>Local dates without occurrences.</summary>
    public IEnumerable<string>? ExcludeDates => Spec.Timing.ExcludeDates.IsEmpty ? null : Spec.Timing.ExcludeDates;

    /// <summary>The route that its jobs are sent to.</summary>
    /// <example>hook</example>
    public string Route => Spec.Route;

    /// <summary>The data of each job.</summary>
    public RawJson? Meta => new RawJson(Spec.Meta);

    /// <summary>The tags of each job. Absent if it has none.</summary>
    public IReadOnlyDictionary<string, string>? Tags => Spec.Tags;

    /// <summary>How often each job may be sent. Absent if the route defines it.</summary>
    [Modes]
    public string? Mode => ModesAttribute.WordOf(Spec.Mode);

    /// <summary>A job that is later than this number of milliseconds expires.</summary>
    public long? ExpireAfterMs => Spec.ExpireAfterMs;

    /// <summary>Which of the times that passed during a pause or an outage get a job.</summary>
    [AllowedValues("latest", "all", "none")]
    public string Missed => WordOf(Spec.Missed);

    /// <summary>How far <c>missed: all</c> reaches back, in milliseconds.</summary>
    public long MissedWindowMs => Spec.MissedWindowMs;

    /// <summary>True if it creates no jobs while its route is paused. Otherwise absent.</summary>
    public bool? PauseWithRoute => Spec.PausesWithRoute ? true : null;

    /// <summary>What happens to a time while an earlier job is unfinished.</summary>
    [AllowedValues("allow", "skip", "wait")]
    public string Overlap => WordOf(Spec.Overlap);

    /// <summary>True if the job of a new time cancels earlier jobs that wait for a retry. Otherwise absent.</summary>
    public bool? ReplaceRetries => Spec.ReplacesRetries ? true : null;

    /// <summary>The lane of its jobs. Absent if they have none.</summary>
    public LaneResponse? Lane => Spec.Lane is { } lane ? new(lane) : null;

    /// <summary>The limit of <c>delay_ms</c>.</summary>
    public long JitterMs => Spec.JitterMs;

    /// <summary>The delay of each job after its nominal time, in milliseconds.</summary>
    public long DelayMs => schedule.DelayMs;

    /// <summary>How many finished jobs are kept.</summary>
    public int KeepLast => Spec.KeepLast;

    /// <summary>Absent if it sends no alerts.</summary>
    public ScheduleAlertResponse? Alert =>
        Spec.Alert is { } alert ? new(alert.AfterMs, alert.Route, alert.OnRecovery ? true : null) : null;

    /// <summary>When the job of its newest successful time was delivered, in milliseconds since 1970. Without
    /// <c>alert</c>, it is known only while that job is kept.</summary>
    public long? LastSuccessAt => schedule.LastSuccessAtMs;

    /// <summary>True from a missed deadline of its <c>alert</c> until the next success or a pause. Otherwise absent.
    /// </summary>
    public bool? Overdue => schedule.OverdueSinceMs is null ? null : true;

    /// <summary>The missed deadline, in milliseconds since 1970. Absent unless it is overdue.</summary>
    public long? OverdueSince => schedule.OverdueSinceMs;

    /// <summary>When the schedule was created, in milliseconds since 1970.</summary>
    public long CreatedAt => schedule.CreatedAtMs;

    /// <summary>The next times without a job: ten, or one in a list. Empty during a pause, or without a route.
    /// </summary>
    public IEnumerable<ScheduleTimeResponse> Next => schedule.Next.Select(ScheduleTimeResponse.Of);

    /// <summary>The number of jobs that it has created, without runs and backfills.</summary>
    public long CreatedCount => schedule.CreatedCount;

    /// <summary>The number of times that got no job.</summary>
    public long SkippedCount => schedule.SkippedCount;

    /// <summary>The ten newest runs of skipped times, oldest first.</summary>
    public IEnumerable<ScheduleSkipResponse> Skipped => schedule.Skipped.Select(static skip =>
        new ScheduleSkipResponse(skip.Reason, skip.Count, skip.FirstMs, skip.LastMs));

    /// <summary>The ids of up to eight of its newest unfinished jobs.</summary>
    public IEnumerable<string> OpenJobs => schedule.OpenJobs;

    /// <summary>Its newest finished jobs, in the order in which they finished.</summary>
    public IEnumerable<ScheduleJobResponse> FinishedJobs =>
        schedule.FinishedJobs.Select(static job => new ScheduleJobResponse(job.Id, job.State));

    /// <summary>The 32 newest ranges in which every time has had its job. A backfill leaves them out.</summary>
    public IEnumerable<ScheduleRangeResponse> Filled =>
        schedule.Filled.Select(static range => new ScheduleRangeResponse(range.FromMs, range.ToMs));

    private ScheduleSpec Spec => schedule.Spec;

    private static string WordOf(Enum value) => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());
}
