using System.Globalization;

namespace TimeMachine.Api.Endpoints.Schedules;

/// <summary>A page of schedules.</summary>
/// <param name="Schedules">The schedules.</param>
/// <param name="Cursor">Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</param>
internal sealed record SchedulePageResponse(
    [property: MaxLength(Limits.PageItemsMax)] IEnumerable<ScheduleResponse> Schedules,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Cursor);

/// <summary>When and where a schedule reports that it has not succeeded in time.</summary>
/// <param name="AfterMs" example="1800000">How long after a job is due a success is still in time, in milliseconds.
/// </param>
/// <param name="Route" example="hook">The route that gets the alert.</param>
/// <param name="OnRecovery">True if the end of an alert is reported too. Otherwise absent.</param>
internal sealed record ScheduleAlertResponse(long AfterMs, string Route, bool? OnRecovery);

/// <summary>One time of a schedule.</summary>
/// <param name="At" example="1893486600000">The nominal time, in milliseconds since 1970.</param>
/// <param name="Utc" example="2030-01-01T08:30:00Z">The same time in UTC.</param>
/// <param name="Local" example="2030-01-01T09:30:00+01:00">The same time in the schedule's zone.</param>
/// <param name="JobId">The id that its job will have. Absent in a preview.</param>
internal sealed record ScheduleTimeResponse(long At, string Utc, string Local, string? JobId)
{
    public static ScheduleTimeResponse Of(ScheduleTime time)
    {
        const string Form = "yyyy-MM-dd'T'HH:mm:ss.FFF";
        var utc = DateTimeOffset.FromUnixTimeMilliseconds(time.TimeMs);
        var offset = TimeSpan.FromSeconds(time.OffsetSeconds);
        var invariant = CultureInfo.InvariantCulture;
        var offsetText = (offset < TimeSpan.Zero ? "-" : "+") + offset.ToString(@"hh\:mm", invariant);
        return new(
            time.TimeMs,
            utc.ToString(Form, invariant) + "Z",
            (utc + offset).ToString(Form, invariant) + offsetText,
            time.JobId);
    }
}

/// <summary>Consecutive times that got no job, for the same reason.</summary>
/// <param name="Reason">Why they got no job.</param>
/// <param name="Count">The number of times.</param>
/// <param name="FirstAt">The first nominal time, in milliseconds since 1970.</param>
/// <param name="LastAt">The last nominal time, in milliseconds since 1970.</param>
internal sealed record ScheduleSkipResponse(
    [property: AllowedValues(
        "outage", "paused", "overlap", "restored", "route_deleted", "limit", "duplicate", "updated")]
    string Reason,
    long Count,
    long FirstAt,
    long LastAt);

/// <summary>A finished job of a schedule.</summary>
/// <param name="Id">The id of the job.</param>
/// <param name="State">How it ended.</param>
internal sealed record ScheduleJobResponse(string Id, JobStatus State);

/// <summary>A range of nominal times. It includes both ends.</summary>
/// <param name="FirstAt">The start, in milliseconds since 1970.</param>
/// <param name="LastAt">The end, in milliseconds since 1970.</param>
internal sealed record ScheduleRangeResponse(long FirstAt, long LastAt);

/// <summary>The result of a delete.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
/// <param name="Id" example="swagger-2">The id of the schedule.</param>
internal sealed record ScheduleDeletionResponse(string Status, string Id);

/// <summary>The result of a backfill.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
/// <param name="CreatedCount">The number of jobs that were created.</param>
/// <param name="FilledCount">The number of times that had already had their jobs.</param>
/// <param name="Warning">Why the jobs are not sent now. Usually absent.</param>
internal sealed record BackfillResultResponse(string Status, int CreatedCount, int FilledCount, string? Warning);

/// <summary>The next times of a timing.</summary>
/// <param name="Times">Fewer than <c>limit</c> if the timing ends.</param>
/// <param name="TimeZoneData" example="2026a">The version of the time-zone data that the node used.</param>
/// <param name="Description">The timing in plain English. The wording may change.</param>
/// <param name="Warning">Why the times may not be the intended ones, and what to do. Usually absent.</param>
/// <param name="Ambiguous">True if the dialects differ on the expression, so that a schedule cannot be given it without
/// one. <c>warning</c> then has the exact forms. Otherwise absent.</param>
internal sealed record ScheduleTimesResponse(
    IEnumerable<ScheduleTimeResponse> Times,
    string TimeZoneData,
    string? Description,
    string? Warning,
    bool? Ambiguous);
