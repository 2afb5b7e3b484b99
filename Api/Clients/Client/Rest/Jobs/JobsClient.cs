namespace TimeMachine.Client;

/// <summary>The operations on the jobs of one collection. Thread-safe.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails. Once this client has
/// written a job with a lane to the collection, a call that misses such a job because its id lacks the lane's key
/// throws <see cref="ArgumentException"/>.</remarks>
public sealed partial class JobsClient
{
    /// <summary>A set or an enqueue gives up after this many tries. It needs more than two only if others change the
    /// job.</summary>
    private const int SetTriesMax = 8;

    private readonly TimeMachineClient _client;
    private readonly string _path;
    private readonly JobTarget _target;

    internal JobsClient(TimeMachineClient client, string database, string collection)
    {
        (_client, _path) = (client, RestPath.Of("job", database, collection));
        _target = new JobTarget(database, collection, _path, Id: null);
    }

    /// <summary>Creates a job. Succeeds without a change if the same job is already waiting. Fails with E003 if the id
    /// belongs to a different job, or to a finished one.</summary>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public Task<JobChange> CreateAsync(
        JobSpec job, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(CreateOf(job, options), cancellationToken);

    /// <summary>Creates a job, or replaces one that was not sent yet or is finished. The job must have an id. Fails
    /// with E005 if an attempt has begun.</summary>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public Task<JobChange> PutAsync(
        JobSpec job, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(PutOf(job, options), cancellationToken);

    /// <summary>Like <see cref="PutAsync"/>, but only replaces a waiting job. Fails with E002 if the job is missing,
    /// and with E006 if it is finished.</summary>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public Task<JobChange> PutIfWaitingAsync(
        JobSpec job, ChangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = PutOf(job, options);
        return ChangeAsync(request with { Path = request.Path + "?if_waiting=true" }, cancellationToken);
    }

    /// <summary>Creates the job, or replaces it in any state. An attempt with this content or a newer one follows, and
    /// never during another attempt of the id. The job must have an id.</summary>
    /// <param name="job">The job. During an attempt, it must have the route of the running one.</param>
    /// <param name="waitMax">The job is due at most this long after the first request that is still unsent. If it
    /// equals the delay, the id is throttled. Null sets no limit.</param>
    /// <param name="options">The conditions of the change.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public Task<JobChange> DebounceAsync(
        JobSpec job,
        TimeSpan? waitMax = null,
        ChangeOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        var request = PutOf(job, options);
        var query = RestPath.QueryOf(("debounce", "true"), ("wait_max_ms", DurationConverter.TextOf(waitMax)));
        return ChangeAsync(request with { Path = request.Path + query }, cancellationToken);
    }

    /// <summary>Sets a timer: creates the job, or replaces it in any state. The job must have an id.</summary>
    /// <remarks>During an attempt of the old job, it works like <see cref="DebounceAsync"/>, and fails with E005 only
    /// if the job has another route. A job that is set by its full id stays in its lane.</remarks>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public async Task<SetOutcome> SetAsync(JobSpec job, CancellationToken cancellationToken = default) =>
        OutcomeOf(await SetAsync(job, condition: null, cancellationToken).ConfigureAwait(false));

    internal static SetOutcome OutcomeOf(JobChange? set) => set switch
    {
        null => SetOutcome.ReplacedWhileRunning,
        { IsCreated: true } => SetOutcome.Created,
        { EarlierAttempts: > 0 } => SetOutcome.ReplacedAfterAttempt,
        _ => SetOutcome.Replaced,
    };

    /// <summary>Sets a timer, and returns null if the old job was running. With a condition, it tries once.</summary>
    internal async Task<JobChange?> SetAsync(JobSpec job, ChangeOptions? condition, CancellationToken cancellationToken)
    {
        job = await WithStoredLaneAsync(job, cancellationToken).ConfigureAwait(false);
        var request = PutOf(job, null) with { IsSet = true };
        long? version = null;
        for (var tryCount = 1; ; tryCount++)
        {
            try
            {
                var options = condition ?? new() { IfVersion = version };
                return await ChangeAsync(request with { Options = options }, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeMachineException refusal)
                when (refusal.Error is { Code: RequestError.TooLate, Details.State: JobState.Running })
            {
                await DebounceAsync(job, null, condition, cancellationToken).ConfigureAwait(false);
                return null;
            }
            catch (TimeMachineException refusal)
                when (refusal.Code is RequestError.TooLate or RequestError.VersionMismatch
                    && condition is null && tryCount < SetTriesMax)
            {
                version = refusal.Code == RequestError.TooLate ? refusal.Error.Details?.Version : null;
            }
        }
    }

    /// <summary>Creates the job unless one with its id is waiting or running, whatever that one's data. A finished job
    /// is replaced, even a dead one. Of concurrent calls, only one creates a job. The job must have an id.</summary>
    /// <returns>False if a job with this id is waiting or running. Nothing was changed then.</returns>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public async Task<bool> EnqueueAsync(JobSpec job, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(job?.Id);
        for (var tryCount = 1; ; tryCount++)
        {
            try
            {
                return await EnqueueOnceAsync(job, query: "", cancellationToken).ConfigureAwait(false);
            }
            catch (TimeMachineException refusal)
                when (refusal.Code is RequestError.TooLate or RequestError.VersionMismatch && tryCount < SetTriesMax)
            {
                // Another caller has changed the finished job first, or its retention has ended.
                continue;
            }
        }
    }

    /// <summary>Enqueues a job unless a related schedule has an unfinished run.</summary>
    /// <returns>Null if nothing was changed or decided: there is such a run, or another caller has changed the job
    /// meanwhile. A node of 0.5.0 refuses the condition, which has the same result.</returns>
    internal async Task<bool?> EnqueueIfSchedulesIdleAsync(JobSpec job, CancellationToken token)
    {
        try
        {
            return await EnqueueOnceAsync(job, "?if_schedules_idle=true", token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (!refusal.Error.MayHaveTakenEffect
            && refusal.Code is RequestError.VersionMismatch or RequestError.TooLate or RequestError.InvalidRequest)
        {
            return null;
        }
    }

    /// <summary>Creates any number of jobs. Each job is created or refused by itself. The sequence is read once, and at
    /// most 10,000 jobs ahead of those that were sent.</summary>
    /// <returns>One result for each job, in order.</returns>
    /// <exception cref="JobBatchException">Some jobs were not created. It lists the result of each job.</exception>
    /// <exception cref="JsonException">The data of a job is not JSON, and nothing was sent.</exception>
    public Task<IReadOnlyList<JobChange>> CreateManyAsync(
        IEnumerable<JobSpec> jobs, CancellationToken cancellationToken = default) =>
        new BatchRun<JobSpec>(_client, ToBatchJob).RunAsync(jobs, cancellationToken);

    /// <summary>Reads a job; null if none has this id.</summary>
    public Task<Job?> GetAsync(string id, CancellationToken cancellationToken = default) => RestReads.OrNullAsync(
        RequestError.JobNotFound,
        () => CheckMissAsync(
            id,
            () => _client.ReadAsync(new(HttpMethod.Get, PathOf(id)), ClientJson.Default.Job, cancellationToken),
            cancellationToken));

    /// <summary>Lists jobs, in no particular order. Pages are read as the caller proceeds.</summary>
    public IAsyncEnumerable<Job> ListAsync(JobFilter? filter = null, CancellationToken cancellationToken = default)
    {
        var query = RestPath.QueryOf(
            ("state", filter?.State?.RestName()),
            ("route", filter?.Route),
            ("from", TimeConverter.TextOf(filter?.From)),
            ("to", TimeConverter.TextOf(filter?.To)));
        return _client.ReadPagesAsync(
            _path + query, ClientJson.Default.JobPage, static page => (page.Jobs, page.Cursor), cancellationToken);
    }

    /// <summary>Cancels a job, and returns whether that was in time.</summary>
    public async Task<CancelOutcome> CancelAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        try
        {
            var request = RequestOf(HttpMethod.Delete, id, "", options);
            return (await SendAsync(request, cancellationToken).ConfigureAwait(false))
                .Read(ClientJson.Default.CancelResponse).Outcome;
        }
        catch (TimeMachineException refusal) when (OutcomeOf(refusal.Error) is { } outcome)
        {
            return outcome;
        }
    }

    /// <summary>Changes the trigger time of a job. Fails with E005 or E006 if the job was already sent.</summary>
    public Task<JobChange> MoveAsync(
        string id, DateTimeOffset at, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        MoveAsync(id, new JobMove(at, null), options, cancellationToken);

    /// <summary>Makes a job due after a delay from now. Fails with E005 or E006 if the job was already sent.</summary>
    public Task<JobChange> MoveAsync(
        string id, TimeSpan after, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        MoveAsync(id, new JobMove(null, after), options, cancellationToken);

    /// <summary>Makes a waiting job due now.</summary>
    public Task<JobChange> RunAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(RequestOf(HttpMethod.Post, id, "/run", options), cancellationToken);

    /// <summary>Makes a job dead that waits for another attempt, which frees its slot in a lane. It can be redriven
    /// later.</summary>
    public Task<JobChange> GiveUpAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(RequestOf(HttpMethod.Post, id, "/give-up", options), cancellationToken);

    /// <summary>Sends a dead or unknown job again, with the same <c>webhook-id</c>.</summary>
    public Task<JobChange> RedriveAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(RequestOf(HttpMethod.Post, id, "/redrive", options), cancellationToken);

    /// <summary>Sends a succeeded job again now, as a new version with a new <c>webhook-id</c>. Fails with E007 unless
    /// its route or its database has kept it: see <see cref="RouteSpec.KeepDelivered"/>.</summary>
    public Task<JobChange> ReplayAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(RequestOf(HttpMethod.Post, id, "/replay", options), cancellationToken);

    /// <exception cref="JsonException">The data is not JSON.</exception>
    internal BatchJob ToBatchJob(JobSpec job) => new(_path + "/batch", job, JsonOf(job));

    private async Task<bool> EnqueueOnceAsync(JobSpec job, string query, CancellationToken token)
    {
        try
        {
            var create = CreateOf(job, options: null) with { Path = _path + query };
            return (await ChangeAsync(create, token).ConfigureAwait(false)).IsCreated;
        }
        catch (TimeMachineException refusal) when (refusal.Error is
        { Code: RequestError.JobExists, Details: { State: { } state, Version: { } version } })
        {
            if (state.IsUnfinished())
            {
                return false;
            }

            await PutAsync(job, new() { IfVersion = version }, token).ConfigureAwait(false);
            return true;
        }
    }

    private Task<JobChange> MoveAsync(string id, JobMove move, ChangeOptions? options, CancellationToken token)
    {
        var json = JsonSerializer.Serialize(move, ClientJson.Default.JobMove);
        return ChangeAsync(RequestOf(HttpMethod.Post, id, "/move", options, json), token);
    }

    private async Task<JobChange> ChangeAsync(RestRequest request, CancellationToken cancellationToken) =>
        (await SendAsync(request, cancellationToken).ConfigureAwait(false)).Read(ClientJson.Default.JobChange);

    private Task<RestResponse> SendAsync(RestRequest request, CancellationToken token) =>
        CheckMissAsync(request.Target!.Id, () => FrequentChanges.SendAsync(_client, request, token), token);

    private RestRequest CreateOf(JobSpec job, ChangeOptions? options) =>
        new(HttpMethod.Post, _path, JsonOf(job)) { Options = options, NeedsRoute = true, Target = Of(job) };

    private RestRequest RequestOf(
        HttpMethod method, string id, string suffix, ChangeOptions? options, string? json = null) =>
        new(method, PathOf(id) + suffix, json) { Options = options, Target = Of(id) };

    private JobTarget Of(string? id) => _target with { Id = id };

    /// <summary>A lane's key decides the vnode, even if the cluster chooses the rest of the id.</summary>
    private JobTarget Of(JobSpec job) => Of(job.FullId ?? job.Lane?.IdOf("new"));

    private string PathOf(string id) => _path + RestPath.Of(id);

    private string JsonOf(JobSpec job)
    {
        if (job.Lane is not null)
        {
            NoteLanes();
        }

        // The serializer would replace an invalid character, and so change the id.
        _ = job.Id is null || RestPath.IsName(job.Id) ? null : RestPath.Of(job.Id);
        var sent = job.Lane is null ? job : job with { Id = job.FullId };
        return JsonSerializer.Serialize(sent, ClientJson.Default.JobSpec);
    }

    private RestRequest PutOf(JobSpec job, ChangeOptions? options) =>
        RequestOf(HttpMethod.Put, job?.FullId!, "", options) with { Json = JsonOf(job!), NeedsRoute = true };

    private static CancelOutcome? OutcomeOf(RequestError error) => (error.Code, error.Details?.State) switch
    {
        (RequestError.JobNotFound, _) => CancelOutcome.NotFound,
        (RequestError.Finished, JobState.Succeeded) => CancelOutcome.Succeeded,
        (RequestError.Finished, JobState.Cancelled) => CancelOutcome.AlreadyCancelled,
        (RequestError.Finished, JobState.Expired) => CancelOutcome.Expired,
        _ => null,
    };
}
