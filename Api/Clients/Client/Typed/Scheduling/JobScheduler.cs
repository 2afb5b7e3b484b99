namespace TimeMachine.Client;

internal sealed class JobScheduler(TimeMachineClient client, JobTypes types, JobSpecFactory specs) : IJobScheduler
{
    public Task<JobChange> ScheduleAsync<T>(T job, TimeSpan after, string? id, CancellationToken cancellationToken) =>
        ScheduleAsync(job, new NewJobOptions { Id = id, After = after }, cancellationToken);

    public Task<JobChange> ScheduleAsync<T>(
        T job, DateTimeOffset at, string? id, CancellationToken cancellationToken) =>
        ScheduleAsync(job, new NewJobOptions { Id = id, At = at }, cancellationToken);

    public Task<JobChange> ScheduleAsync<T>(T job, NewJobOptions options, CancellationToken cancellationToken) =>
        Of(job).CreateAsync(specs.Create(job, options), cancellationToken);

    public async Task<bool> ScheduleOnceAsync<T>(T job, NewJobOptions options, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(options?.Id);
        try
        {
            return (await ScheduleAsync(job, options, cancellationToken).ConfigureAwait(false)).IsCreated;
        }
        catch (TimeMachineException refusal)
            when (refusal.Error is { Code: RequestError.JobExists, Details.SameContent: true })
        {
            return false;
        }
    }

    public Task<IReadOnlyList<JobChange>> ScheduleManyAsync<T>(
        IEnumerable<NewJob<T>> jobs, CancellationToken cancellationToken) =>
        new BatchRun<NewJob<T>>(client, job => Of(job.Data).ToBatchJob(specs.Create(job.Data, job.ToOptions())))
            .RunAsync(jobs, cancellationToken);

    public Task<JobChange> ReplaceAsync<T>(T job, TimeSpan after, string id, CancellationToken cancellationToken) =>
        ReplaceAsync(job, new NewJobOptions { Id = id, After = after }, cancellationToken);

    public Task<JobChange> ReplaceAsync<T>(T job, DateTimeOffset at, string id, CancellationToken cancellationToken) =>
        ReplaceAsync(job, new NewJobOptions { Id = id, At = at }, cancellationToken);

    public Task<JobChange> ReplaceAsync<T>(T job, NewJobOptions options, CancellationToken cancellationToken)
    {
        var spec = specs.Create(job, options);
        return Of(job).WriteAsync(spec, WriteAsync, cancellationToken);

        // With a condition, the node would also replace a job whose attempt has failed.
        Task<JobChange> WriteAsync(JobsClient jobs, ChangeOptions? condition, Job? stored) =>
            stored is { State: JobState.Running } or { State: JobState.Retrying, Successor: null }
                ? throw TooLate(stored)
                : jobs.PutAsync(spec, condition, cancellationToken);
    }

    public Task<CancelOutcome> CancelAsync<T>(string id, CancellationToken cancellationToken) =>
        Of<T>().CancelAsync(id, cancellationToken);

    public Task<JobChange> MoveAsync<T>(string id, TimeSpan after, CancellationToken cancellationToken) =>
        Of<T>().ChangeAsync(
            id,
            jobs => jobs.MoveAsync(id, Delays.NotNegative(after), null, cancellationToken),
            cancellationToken);

    public Task<JobChange> MoveAsync<T>(string id, DateTimeOffset at, CancellationToken cancellationToken) =>
        Of<T>().ChangeAsync(id, jobs => jobs.MoveAsync(id, at, null, cancellationToken), cancellationToken);

    public Task<JobChange> RunAsync<T>(string id, CancellationToken cancellationToken) =>
        Of<T>().ChangeAsync(id, jobs => jobs.RunAsync(id, null, cancellationToken), cancellationToken);

    public Task<JobChange> RedriveAsync<T>(string id, CancellationToken cancellationToken) =>
        Of<T>().ChangeAsync(id, jobs => jobs.RedriveAsync(id, null, cancellationToken), cancellationToken);

    public Task<Job<T>?> GetAsync<T>(string id, CancellationToken cancellationToken) =>
        Of<T>().GetAsync(id, cancellationToken);

    public IAsyncEnumerable<Job<T>> ListAsync<T>(JobFilter? filter, CancellationToken cancellationToken) =>
        Of<T>().ListAsync(filter, cancellationToken);

    public Task<SetOutcome> SetAsync<T>(T job, TimeSpan after, string id, CancellationToken cancellationToken) =>
        SetAsync(job, new NewJobOptions { Id = id, After = after }, cancellationToken);

    public Task<SetOutcome> SetAsync<T>(T job, DateTimeOffset at, string id, CancellationToken cancellationToken) =>
        SetAsync(job, new NewJobOptions { Id = id, At = at }, cancellationToken);

    public async Task<SetOutcome> SetAsync<T>(T job, NewJobOptions options, CancellationToken cancellationToken) =>
        JobsClient.OutcomeOf(await SetTimerAsync(job, options, cancellationToken).ConfigureAwait(false));

    /// <returns>Null if the old job was running.</returns>
    public Task<JobChange?> SetTimerAsync<T>(T job, NewJobOptions options, CancellationToken token)
    {
        var spec = specs.Create(job, options);
        return Of(job).WriteAsync(spec, (jobs, condition, _) => jobs.SetAsync(spec, condition, token), token);
    }

    public Task<JobChange> ReplayAsync<T>(string id, CancellationToken cancellationToken) =>
        Of<T>().ChangeAsync(id, jobs => jobs.ReplayAsync(id, null, cancellationToken), cancellationToken);

    public IAsyncEnumerable<Job<T>> SearchAsync<T>(JobSearch? filter, CancellationToken cancellationToken) =>
        Of<T>().ReadAsync(Searches<T>().FindAsync(filter, cancellationToken));

    public Task<JobCount> CountAsync<T>(JobSearch? filter, CancellationToken cancellationToken) =>
        Searches<T>().CountAsync(filter, cancellationToken);

    public Task<BulkProgress> CancelAllAsync(string tag, string value, CancellationToken cancellationToken) =>
        client.CancelAllAsync(tag, value, null, null, cancellationToken);

    public Task<BulkProgress> CancelAllAsync<T>(string tag, string value, CancellationToken cancellationToken) =>
        Searches<T>().CancelAsync(tag, value, cancellationToken);

    public string IdOf<T>(JobLane lane, string id) => types.Of<T>().IdOf(lane, id);

    public Task<JobChange> DebounceAsync<T>(
        T job, TimeSpan after, string id, TimeSpan? waitMax, CancellationToken cancellationToken) =>
        id is ['{', ..] && specs.LaneOf(job) is null
            ? throw new ArgumentException(
                "The id has a key in braces, and the job would leave its lane. Pass NewJobOptions with its Lane.",
                nameof(id))
            : DebounceAsync(job, new NewJobOptions { Id = id, After = after }, waitMax, cancellationToken);

    public Task<JobChange> DebounceAsync<T>(
        T job, NewJobOptions options, TimeSpan? waitMax, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(options?.Id);
        var spec = specs.Create(job, options);
        return Of(job).WriteAsync(
            spec,
            (jobs, condition, _) => jobs.DebounceAsync(spec, waitMax, condition, cancellationToken),
            cancellationToken);
    }

    public Task<bool> EnqueueAsync<T>(T job, string id, CancellationToken cancellationToken) =>
        EnqueueAsync(job, new NewJobOptions { Id = id }, cancellationToken);

    public async Task<bool> EnqueueAsync<T>(T job, NewJobOptions options, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(options?.Id);
        var type = specs.TypeOf(job);
        var spec = specs.Create(job, options);
        var runs = new ScheduledRuns(client, type);
        if (!Stored(type).NeedsRead(spec.Id!)
            && await runs.TryEnqueueAsync(options.Id, spec, cancellationToken).ConfigureAwait(false) is { } isEnqueued)
        {
            return isEnqueued;
        }

        if (await runs.IsAnyUnfinishedAsync(options.Id, spec, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        return await Stored(type).WriteAsync(spec, WriteAsync, cancellationToken).ConfigureAwait(false);

        async Task<bool> WriteAsync(JobsClient jobs, ChangeOptions? condition, Job? stored)
        {
            if (condition is null || stored?.State.IsUnfinished() == true)
            {
                return stored is null && await jobs.EnqueueAsync(spec, cancellationToken).ConfigureAwait(false);
            }

            await jobs.PutAsync(spec, condition, cancellationToken).ConfigureAwait(false);
            return true;
        }
    }

    public Task<JobChange> GiveUpAsync<T>(string id, CancellationToken cancellationToken) =>
        Of<T>().ChangeAsync(id, jobs => jobs.GiveUpAsync(id, null, cancellationToken), cancellationToken);

    public Task<Schedule> RepeatAsync<T>(
        T job, Recurrence recurrence, string id, CancellationToken cancellationToken) =>
        Of(job).RepeatAsync(specs.CreateSchedule(job, recurrence, id, client.Warnings), cancellationToken);

    public SchedulesClient SchedulesOf<T>() => client.Schedules(types.Of<T>().Collection);

    private static TimeMachineException TooLate(Job job) => new(new RequestError
    {
        Message = $"An attempt of the job '{job.Id}' has begun, so only SetAsync or DebounceAsync can replace it.",
        Status = (int)System.Net.HttpStatusCode.Conflict,
        Code = RequestError.TooLate,
        Details = new() { State = job.State, Version = job.Successor?.Version ?? job.Version },
    });

    private StoredJobs<T> Of<T>() => new(client, types.Of<T>());

    private IStoredJobs Of<T>(T job) => Stored(specs.TypeOf(job));

    private IStoredJobs Stored(JobType type) => type.Accept(new StoredJobsOfType(client));

    private TypeSearches Searches<T>() => new(client, types.Of<T>());
}
