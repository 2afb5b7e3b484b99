namespace TimeMachine.Client;

/// <summary>Schedules objects as jobs. Each type must be registered with <c>AddJobType</c> or <c>AddJob</c>, which
/// give it a collection and a route. An id is unique within its type.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails, and
/// <see cref="InvalidOperationException"/> if the type is not registered. A negative delay means now. An infinite
/// delay throws <see cref="ArgumentException"/>, and so does a call that misses a job because its id lacks the key of
/// its lane. If the static type of an object is not registered, such as an interface, the type that it has at run time
/// is used.</remarks>
public interface IJobScheduler
{
    /// <summary>Schedules a job that is due after a delay. If <paramref name="id"/> is null, the cluster chooses one.
    /// Succeeds without a change if the same job is already waiting. Fails with E003 if the id belongs to a different
    /// job, or to a finished one. To use an id again and again, call <c>EnqueueAsync</c>.</summary>
    public Task<JobChange> ScheduleAsync<T>(
        T job, TimeSpan after, string? id = null, CancellationToken cancellationToken = default);

    /// <summary>Schedules a job that is due at a time. The rules for the id are those of the overload with a delay.
    /// </summary>
    public Task<JobChange> ScheduleAsync<T>(
        T job, DateTimeOffset at, string? id = null, CancellationToken cancellationToken = default);

    /// <summary>Schedules any number of jobs. Each job is created or refused by itself. The sequence is read once, and
    /// at most 10,000 jobs ahead of those that were sent.</summary>
    /// <exception cref="JobBatchException">Some jobs were not created. It lists the result of each job.</exception>
    public Task<IReadOnlyList<JobChange>> ScheduleManyAsync<T>(
        IEnumerable<NewJob<T>> jobs, CancellationToken cancellationToken = default);

    /// <summary>Schedules a job that is due after a delay, and replaces a waiting or finished job with the same id.
    /// Fails with E005 if an attempt has begun.</summary>
    public Task<JobChange> ReplaceAsync<T>(
        T job, TimeSpan after, string id, CancellationToken cancellationToken = default);

    /// <summary>Schedules a job that is due at a time, and replaces a waiting or finished job with the same id. Fails
    /// with E005 if an attempt has begun.</summary>
    public Task<JobChange> ReplaceAsync<T>(
        T job, DateTimeOffset at, string id, CancellationToken cancellationToken = default);

    /// <summary>Cancels a job, and returns whether that was in time.</summary>
    public Task<CancelOutcome> CancelAsync<T>(string id, CancellationToken cancellationToken = default);

    /// <summary>Makes a job due after a delay from now. Fails with E005 or E006 if the job was already sent.</summary>
    public Task<JobChange> MoveAsync<T>(string id, TimeSpan after, CancellationToken cancellationToken = default);

    /// <summary>Changes the trigger time of a job. Fails with E005 or E006 if the job was already sent.</summary>
    public Task<JobChange> MoveAsync<T>(string id, DateTimeOffset at, CancellationToken cancellationToken = default);

    /// <summary>Makes a waiting job due now.</summary>
    public Task<JobChange> RunAsync<T>(string id, CancellationToken cancellationToken = default);

    /// <summary>Sends a dead or unknown job again.</summary>
    public Task<JobChange> RedriveAsync<T>(string id, CancellationToken cancellationToken = default);

    /// <summary>Reads a job; null if none has this id.</summary>
    public Task<Job<T>?> GetAsync<T>(string id, CancellationToken cancellationToken = default);

    /// <summary>Lists the jobs of a type, in no particular order. Pages are read as the caller proceeds.</summary>
    public IAsyncEnumerable<Job<T>> ListAsync<T>(
        JobFilter? filter = null, CancellationToken cancellationToken = default);

    /// <summary>Creates or replaces a schedule that sends this object at each of its times. An equal schedule is left
    /// as it is, so an application can call this at each start. Its jobs get the tags of the type and of the
    /// recurrence. If the job has a lane, the id must be that lane's key.</summary>
    public Task<Schedule> RepeatAsync<T>(
        T job, Recurrence recurrence, string id, CancellationToken cancellationToken = default);

    /// <summary>Returns the operations on the schedules of a type, such as pause and delete.</summary>
    public SchedulesClient SchedulesOf<T>();

    /// <summary>Sets a timer that is due after a delay: creates the job, or replaces it in any state. If the old job is
    /// running, the new one does not begin before that attempt ends. So a handler can set its own id again.</summary>
    public Task<SetOutcome> SetAsync<T>(
        T job, TimeSpan after, string id, CancellationToken cancellationToken = default);

    /// <summary>Sets a timer that is due at a time. The rules are those of the overload with a delay.</summary>
    public Task<SetOutcome> SetAsync<T>(
        T job, DateTimeOffset at, string id, CancellationToken cancellationToken = default);

    /// <summary>Sets a timer with further settings, which must have an id. The rules are those of the overload with a
    /// delay.</summary>
    public Task<SetOutcome> SetAsync<T>(T job, NewJobOptions options, CancellationToken cancellationToken = default);

    /// <summary>Schedules a job with further settings. The rules for the id are those of the overload with a delay.
    /// </summary>
    public Task<JobChange> ScheduleAsync<T>(
        T job, NewJobOptions options, CancellationToken cancellationToken = default);

    /// <summary>Replaces a job with further settings, which must have an id. The rules are those of the overload with a
    /// delay.</summary>
    public Task<JobChange> ReplaceAsync<T>(
        T job, NewJobOptions options, CancellationToken cancellationToken = default);

    /// <summary>Schedules a job unless the same one was scheduled before, even if that has finished or was cancelled.
    /// So a handler can schedule a follow-up job in each of its attempts. The options must have an id. Fails with E003
    /// if that belongs to a job with other data or other options.</summary>
    /// <returns>False if the job existed.</returns>
    /// <remarks>The cluster remembers a finished job for the retention of its database, by default a day.</remarks>
    public Task<bool> ScheduleOnceAsync<T>(
        T job, NewJobOptions options, CancellationToken cancellationToken = default);

    /// <summary>Sends a succeeded job again. Fails with E007 unless its route or its database has kept it.</summary>
    public Task<JobChange> ReplayAsync<T>(string id, CancellationToken cancellationToken = default);

    /// <summary>Finds jobs of a type. The type's collection replaces that of the filter. Its jobs in shared lanes
    /// follow the others.</summary>
    public IAsyncEnumerable<Job<T>> SearchAsync<T>(
        JobSearch? filter = null, CancellationToken cancellationToken = default);

    /// <summary>Counts jobs of a type. The type's collection replaces that of the filter.</summary>
    public Task<JobCount> CountAsync<T>(JobSearch? filter = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TimeMachineClient.CancelAllAsync"/>
    public Task<BulkProgress> CancelAllAsync(string tag, string value, CancellationToken cancellationToken = default);

    /// <summary>Works like <see cref="CancelAllAsync"/>, but cancels only the jobs of one type. It runs an operation
    /// for each collection that may have them, and returns the last with the counts of all.</summary>
    public Task<BulkProgress> CancelAllAsync<T>(
        string tag, string value, CancellationToken cancellationToken = default);

    /// <summary>Returns the full id of a job that is scheduled with a lane. It is the id that scheduling returns, and
    /// that the handler gets. No request is sent. <see cref="JobSchedulerLanes"/> calls it for you.</summary>
    /// <exception cref="ArgumentException">The key is invalid, or the id has another key in braces.</exception>
    public string IdOf<T>(JobLane lane, string id);

    /// <summary>Creates the job, or replaces it in any state. An attempt with this object or a newer one follows, and
    /// never during another attempt of the id. So a handler can schedule its own id again.</summary>
    /// <param name="job">The object that the handler gets.</param>
    /// <param name="after">The time from this call until the job is due.</param>
    /// <param name="id">The job's id. One that begins with a key in braces needs the overload with options, unless
    /// the type declares its lane.</param>
    /// <param name="waitMax">The job is due at most this long after the first call that is still unsent. If it equals
    /// <paramref name="after"/>, the job runs once in each such period. Null sets no limit.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<JobChange> DebounceAsync<T>(
        T job, TimeSpan after, string id, TimeSpan? waitMax = null, CancellationToken cancellationToken = default);

    /// <summary>Debounces a job with further settings, which must have an id. The rules are those of the overload with
    /// a delay.</summary>
    public Task<JobChange> DebounceAsync<T>(
        T job, NewJobOptions options, TimeSpan? waitMax = null, CancellationToken cancellationToken = default);

    /// <summary>Runs a job now, unless it is already waiting or running. Of concurrent calls, only one creates a job.
    /// A finished job with this id is replaced, even a dead one.</summary>
    /// <returns>False if a job with this id is unfinished, whatever its data. Also false during an unfinished run of
    /// the type's schedule with this id, or of its <see cref="JobTypeOptions{T}.Schedule"/> with equal data. Nothing
    /// was changed then.</returns>
    /// <remarks>A key without the scope <c>read</c> does not see the runs of schedules.</remarks>
    public Task<bool> EnqueueAsync<T>(T job, string id, CancellationToken cancellationToken = default);

    /// <summary>Enqueues a job with further settings, which must have an id. The rules are those of the overload with
    /// an id.</summary>
    public Task<bool> EnqueueAsync<T>(T job, NewJobOptions options, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="JobsClient.GiveUpAsync"/>
    public Task<JobChange> GiveUpAsync<T>(string id, CancellationToken cancellationToken = default);
}

/// <summary>One job of a batch.</summary>
/// <param name="Data">The object that the handler gets.</param>
/// <param name="At">When the job is due.</param>
/// <param name="Id">Null lets the cluster choose an id.</param>
public sealed record NewJob<T>(T Data, DateTimeOffset At, string? Id = null)
{
    /// <inheritdoc cref="NewJobOptions.Lane"/>
    public JobLane? Lane { get; init; }

    /// <inheritdoc cref="NewJobOptions.Tags"/>
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    internal NewJobOptions ToOptions() => new() { Id = Id, At = At, Lane = Lane, Tags = Tags };
}
