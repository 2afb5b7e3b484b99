namespace TimeMachine.Grains.Interfaces;

/// <summary>The recurring schedules of one collection; see <see cref="JobsExtensions.Schedules"/>.</summary>
/// <remarks>A schedule creates an ordinary job in its collection for each of its times. Errors and durability are those
/// of <see cref="IJobsGrain"/>. docs/schedules.md has the rules.</remarks>
[Alias("timemachine.schedules")]
public interface ISchedulesGrain : IGrainWithStringKey
{
    /// <summary>Creates a schedule. If an equal one exists, it is returned. A different one is left as it is, and the
    /// call is refused with <see cref="ErrorCodes.ScheduleExists"/>.</summary>
    [ResponseTimeout("00:00:20")]
    [Alias("create")]
    public Task<ScheduleReply> CreateAsync(ScheduleSpec schedule, RequestOptions? options = null);

    /// <summary>Creates a schedule, or replaces its definition. It keeps its history, and stays paused if it was.
    /// </summary>
    [ResponseTimeout("00:00:20")]
    [Alias("put")]
    public Task<ScheduleReply> PutAsync(ScheduleSpec schedule, RequestOptions? options = null);

    /// <summary>Changes the named fields of a schedule, and ignores the other fields of <paramref name="schedule"/>.
    /// Another kind of timing replaces the old one. Concurrent patches of different fields all take effect.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("patch")]
    public Task<ScheduleReply> PatchAsync(ScheduleSpec schedule, ScheduleFields fields, RequestOptions? options = null);

    /// <summary>Reads a schedule, as of the newest acknowledged change.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("get")]
    public Task<ScheduleReply> GetAsync(string id);

    /// <summary>Reads schedules in a stable order, page by page.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("list")]
    public Task<SchedulePage> ListAsync(PageQuery query);

    /// <summary>Reads the schedules of all collections of the database. The grain's own collection does not matter.
    /// </summary>
    [ResponseTimeout("00:00:30")]
    [Alias("list-all")]
    public Task<SchedulePage> ListAllAsync(PageQuery query);

    /// <summary>Like <see cref="ListAllAsync"/>, but reads only the overdue schedules. Its cost does not depend on the
    /// number of other schedules.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("list-overdue")]
    public Task<SchedulePage> ListOverdueAsync(PageQuery query);

    /// <summary>Deletes a schedule. Its jobs that are already due go on.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("delete")]
    public Task<ScheduleReply> DeleteAsync(string id, RequestOptions? options = null);

    /// <summary>Stops a schedule until it is resumed. Its jobs that are already due go on.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("pause")]
    public Task<ScheduleReply> PauseAsync(string id, RequestOptions? options = null);

    /// <summary>Ends a pause. <see cref="ScheduleSpec.Missed"/> decides about the times that have passed.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("resume")]
    public Task<ScheduleReply> ResumeAsync(string id, RequestOptions? options = null);

    /// <summary>Creates an extra job that is due now, even during a pause. Unless the schedule allows an overlap, it is
    /// refused with <see cref="ErrorCodes.TooLate"/> while a job of the schedule is unfinished.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("run")]
    public Task<JobReply> RunAsync(string id, RequestOptions? options = null);

    /// <summary>Like <see cref="RunAsync"/>, but also runs beside an unfinished job, whatever the policy.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("force-run")]
    public Task<JobReply> ForceRunAsync(string id, RequestOptions? options = null);

    /// <summary>Like <see cref="RunAsync"/>, but never runs beside an unfinished job, whatever the policy.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("run-if-idle")]
    public Task<JobReply> RunIfIdleAsync(string id, RequestOptions? options = null);

    /// <summary>Creates a job that is due now for each past time of a range, unless that time has had one. The range
    /// may have up to 1,000 times. After an error some jobs may exist; repeating the call creates the others.</summary>
    [ResponseTimeout("00:02:00")]
    [Alias("backfill")]
    public Task<BackfillReply> BackfillAsync(string id, ScheduleRange range);

    /// <summary>Computes the next times of a timing, and stores nothing.</summary>
    /// <param name="timing">Any timing.</param>
    /// <param name="limit">The number of times: 1 to 1,000.</param>
    /// <param name="afterMs">The times are after this one, in ms since 1970; null for now.</param>
    [ResponseTimeout("00:00:10")]
    [Alias("preview")]
    public Task<PreviewReply> PreviewAsync(ScheduleTiming timing, int limit = 10, long? afterMs = null);
}
