using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The jobs of one collection; see <see cref="JobsExtensions.Jobs"/>.</summary>
/// <remarks>No method throws for an invalid request: check <see cref="Reply.Error"/>, or call
/// <see cref="ReplyExtensions.OrThrow{T}"/>. A reply without an error means that the result is durable on a majority of
/// the replicas. Each call's timeout is longer than the nodes' own time limit, so the caller normally gets the nodes'
/// error code instead of a timeout.</remarks>
[Alias("timemachine.jobs")]
public interface IJobsGrain : IGrainWithStringKey
{
    /// <summary>
    /// Creates a job. While the job is waiting, an identical create returns its current state. If the job is finished,
    /// the call is refused with <see cref="ErrorCodes.JobExists"/>, unless it repeats the idempotency key of the first
    /// create.
    /// </summary>
    [ResponseTimeout("00:00:10")]
    [Alias("create")]
    public Task<JobReply> CreateAsync(JobSpec job, RequestOptions? options = null);

    /// <summary>
    /// Creates a job, or writes a new version of it if it was never attempted or is finished. A job that waits for a
    /// retry is replaced only if <see cref="RequestOptions.IfVersion"/> matches its version; see
    /// <see cref="JobReply.EarlierAttempts"/>.
    /// </summary>
    [ResponseTimeout("00:00:10")]
    [Alias("put")]
    public Task<JobReply> PutAsync(JobSpec job, RequestOptions? options = null);

    /// <summary>Creates or replaces a job in any state. An attempt with this content or a newer one follows, and never
    /// during another attempt of the id.</summary>
    /// <param name="job">The job. During an attempt, it must have the route of the running job.</param>
    /// <param name="waitMaxMs">The job is due at most this long after the first request that is still unsent; null for
    /// no limit. If it equals the delay, the id is throttled.</param>
    /// <param name="options">A debounced job remembers its newest 56 idempotency keys, and never has too many.</param>
    [ResponseTimeout("00:00:10")]
    [Alias("debounce")]
    public Task<JobReply> DebounceAsync(JobSpec job, long? waitMaxMs = null, RequestOptions? options = null);

    /// <summary>Reads a job, as of the newest acknowledged change.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("get")]
    public Task<JobReply> GetAsync(string id);

    /// <summary>
    /// Cancels a job, stops it if it was attempted, or erases the meta of one that is dead or unknown: see
    /// <see cref="JobReply.Deleted"/>.
    /// </summary>
    [ResponseTimeout("00:00:10")]
    [Alias("delete")]
    public Task<JobReply> DeleteAsync(string id, RequestOptions? options = null);

    /// <summary>Makes a waiting job due now. This writes a new version, or, if the job was sent before, starts the next
    /// attempt of the same version. A due job of a lane keeps its version and its position.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("run")]
    public Task<JobReply> RunAsync(string id, RequestOptions? options = null);

    /// <summary>Writes a new version of a waiting job that differs only in its trigger time. It is refused in the same
    /// cases as <see cref="PutAsync"/>.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("move")]
    public Task<JobReply> MoveAsync(string id, JobMove move, RequestOptions? options = null);

    /// <summary>Sends a dead or unknown job again. Refused with <see cref="ErrorCodes.RouteNotFound"/> if its route no
    /// longer exists.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("redrive")]
    public Task<JobReply> RedriveAsync(string id, RequestOptions? options = null);

    /// <summary>Sends a delivered job again, as a new version. Refused with <see cref="ErrorCodes.MetaDeleted"/> unless
    /// its route or database kept delivered jobs at that time.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("replay")]
    public Task<JobReply> ReplayAsync(string id, RequestOptions? options = null);

    /// <summary>Makes a job dead that waits for another attempt, which frees its slot in a lane. It can be redriven.
    /// </summary>
    [ResponseTimeout("00:00:10")]
    [Alias("give-up")]
    public Task<JobReply> GiveUpAsync(string id, RequestOptions? options = null);

    /// <summary>Reads the lane with this key. A lane without jobs is empty.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("get-lane")]
    public Task<LaneReply> GetLaneAsync(string key);

    /// <summary>Sets the limits of the lane that <see cref="LaneSpec.Key"/> names. They hold until they are removed,
    /// whatever its jobs say, and also while it has none. If you set one limit, the lane keeps the other. With
    /// neither, it gets one slot and no gap.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("set-lane-limits")]
    public Task<LaneReply> SetLaneLimitsAsync(LaneSpec lane);

    /// <summary>Removes the limits that <see cref="SetLaneLimitsAsync"/> has set, if any. Those of the lane's jobs then
    /// apply again.</summary>
    [ResponseTimeout("00:00:10")]
    [Alias("remove-lane-limits")]
    public Task<LaneReply> RemoveLaneLimitsAsync(string key);

    /// <summary>Reads jobs in a stable order, page by page.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("list")]
    public Task<JobPage> ListAsync(JobQuery query);

    /// <summary>Creates 1 to 10,000 jobs. Each job is created or refused independently.</summary>
    /// <returns>One reply per job, in the order of the request.</returns>
    [ResponseTimeout("00:02:00")]
    [Alias("create-many")]
    public Task<BatchReply> CreateManyAsync(ImmutableArray<JobSpec> jobs, RequestOptions? options = null);
}
