using TimeMachine.Api.Endpoints.Lanes;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>A job.</summary>
internal readonly struct JobResponse(Job job) : IVersioned
{
    /// <summary>The id of the job.</summary>
    /// <example>swagger-1</example>
    public string Id => job.Id;

    /// <summary>The database of the job.</summary>
    /// <example>demo</example>
    public string Db => job.Database;

    /// <summary>The collection of the job.</summary>
    /// <example>orders</example>
    public string Collection => job.Collection;

    /// <summary>The state of the job.</summary>
    public JobStatus State => job.State;

    /// <summary>Why a dead or unknown job has failed, as a short text that jobs with the same cause share. It is also
    /// a filter. Absent in other states. <c>in_doubt</c> means that the job may have been cancelled or delivered in a
    /// state that was lost. Such a job stays until you redrive or cancel it.</summary>
    public string? Reason => job.Reason;

    /// <summary>The version of the job. It rises when the job is replaced, moved or replayed.</summary>
    /// <example>65536</example>
    public long Version => job.Version;

    /// <summary>The trigger time, in milliseconds since 1970.</summary>
    /// <example>1893456000000</example>
    public long TriggerTime => job.TriggerTimeMs;

    /// <summary>For the job of a schedule: the time that it stands for, in milliseconds since 1970.</summary>
    public long? NominalTime => job.NominalTimeMs;

    /// <summary>The route that the job is sent to.</summary>
    /// <example>hook</example>
    public string Route => job.Route;

    /// <summary>How often the job may be sent. Absent if the route defines it.</summary>
    [Modes]
    public string? Mode => ModesAttribute.WordOf(job.Mode);

    /// <summary>If the job is later than this number of milliseconds, it expires. Absent if it never expires.</summary>
    public long? ExpireAfterMs => job.ExpireAfterMs;

    /// <summary>The data to send. Absent after it was deleted.</summary>
    public RawJson? Meta => job.Meta.IsEmpty ? null : new RawJson(job.Meta);

    /// <summary>The tags of the job. Absent if it has none.</summary>
    public IReadOnlyDictionary<string, string>? Tags => job.Tags;

    /// <summary>When the job was created, in milliseconds since 1970.</summary>
    public long CreatedAt => job.CreatedAtMs;

    /// <summary>When the attempt under way began, in milliseconds since 1970. Absent if there is none.</summary>
    public long? StartedAt => job.StartedAtMs;

    /// <summary>When the job finished, in milliseconds since 1970. Absent if it is unfinished.</summary>
    public long? FinishedAt => job.FinishedAtMs;

    /// <summary>The number of attempts, including one under way.</summary>
    public int AttemptCount => job.AttemptCount;

    /// <summary>The newest attempts of a job that still has its meta. The entry <c>route_deleted</c> or an entry
    /// for a failed connection may stand for no attempt: <c>attempt_count</c> has the exact number.</summary>
    public IEnumerable<AttemptResponse>? Attempts =>
        IsCompact && job.Meta.IsEmpty ? null : job.Attempts.IsDefault ? [] : job.Attempts.Select(Describe);

    /// <summary>The last attempt of a finished job, without the texts of its error. Absent if there was none. A job
    /// keeps it even without <c>attempts</c>.</summary>
    public AttemptResponse? LastAttempt => job.LastAttempt is { } last ? Describe(last) : null;

    /// <summary>The recipient's HTTP status in the last attempt. Only delivered, cancelled and expired jobs have it.
    /// </summary>
    public int? LastStatus => IsCompact && job.LastStatus != 0 ? job.LastStatus : null;

    /// <summary>How many milliseconds late the last attempt was sent.</summary>
    public long? LatenessMs => job.LatenessMs;

    /// <summary>When the next attempt of a waiting job is due, in milliseconds since 1970. If its route is closed
    /// then, this is the next opening.</summary>
    public long? NextAttemptAt =>
        job.State is JobStatus.Scheduled or JobStatus.Retrying ? job.OpensAtMs ?? job.DueMs : null;

    /// <summary>True if <c>next_attempt_at</c> is an opening of the route. Absent otherwise.</summary>
    public bool? WaitsForOpening => job.OpensAtMs is null ? null : true;

    /// <summary>True if the job was deleted during an attempt.</summary>
    public bool? Stopped => job.IsStopped ? true : null;

    /// <summary>The <c>webhook-id</c> of all attempts of this version. Absent in lists and searches.</summary>
    public string? WebhookId => job.WebhookId;

    /// <summary>The value that a worker has last reported as its progress. Absent if there is none.</summary>
    public RawJson? Progress => RawJson.Of(job.Progress);

    /// <summary>The worker that runs the job. Absent if there is none, or it has given no name.</summary>
    public string? Worker => job.Worker;

    /// <summary>The lane of the job. Absent if it has none.</summary>
    public LaneResponse? Lane => job.Lane is { } lane ? new(lane) : null;

    /// <summary>True if the job waits for a slot in its lane. It may then be sent after <c>next_attempt_at</c>.
    /// </summary>
    public bool? WaitsInLane => job.WaitsInLane ? true : null;

    /// <summary>For a job that waits in its lane: the id of the job that has held its slot longest. Absent in lists
    /// and searches.</summary>
    public string? BlockedBy => job.BlockedBy;

    /// <summary>If the recipient has refused a job of its lane, and that delays this job: the end of the lane's wait,
    /// in milliseconds since 1970. It is usually the time in <c>Retry-After</c>. Absent in lists and searches.
    /// </summary>
    public long? LaneWaitsUntil => job.LaneWaitsUntilMs;

    /// <summary>The debounced version that follows this one. Absent if there is none.</summary>
    public SuccessorResponse? Successor => job.Successor is { } next ? new(next.Version, next.TriggerTimeMs) : null;

    long IVersioned.Version => job.Successor?.Version ?? job.Version;

    private bool IsCompact => job.State is JobStatus.Succeeded or JobStatus.Cancelled or JobStatus.Expired;

    private static AttemptResponse Describe(Attempt attempt) => new(
        attempt.Number,
        attempt.AtMs,
        attempt.Status == 0 ? null : attempt.Status,
        attempt.Error,
        attempt.DurationMs,
        attempt.Message,
        attempt.TraceId)
    {
        Worker = attempt.Worker,
        ErrorType = attempt.ErrorType,
        ErrorStack = attempt.ErrorStack,
    };
}
