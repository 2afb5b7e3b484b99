namespace TimeMachine.Client;

/// <summary>The stored jobs of one type. They may be in a former collection, have the plain meta of an earlier release,
/// share their collection with another service, or share a lane with other types.</summary>
/// <remarks>A key without the scope <c>read</c> can still change jobs. Their owner is then not checked.</remarks>
internal sealed class StoredJobs<T>(TimeMachineClient client, JobType<T> type) : IStoredJobs
{
    /// <summary>A try fails only if another write has won, so this many concurrent writes of an id succeed.</summary>
    private const int TriesMax = 256;

    private IEnumerable<JobsClient> OwnCollections =>
        type.FormerCollections.Prepend(type.Collection).Select(name => client.Jobs(name).ByFullId);

    public async Task<JobChange> CreateAsync(JobSpec job, CancellationToken token)
    {
        var jobs = job.Id is not null && type.FormerCollections.Count > 0
            ? (await FindAsync(job.Id, token).ConfigureAwait(false)).Jobs
            : HomeOf(job.Id);
        return await RepeatedCreate.SendAsync(type, job, form => jobs.CreateAsync(form, null, token))
            .ConfigureAwait(false);
    }

    public bool NeedsRead(string id) => type.FormerCollections.Count > 0 || type.Format.MayBeOfOthers(id);

    public BatchJob ToBatchJob(JobSpec job) => HomeOf(job.Id).ToBatchJob(job) with { Mend = MendAsync };

    public async Task<Job<T>?> GetAsync(string id, CancellationToken token)
    {
        if ((await FindAsync(id, token).ConfigureAwait(false)).Job is { } job && IsOfType(job))
        {
            return Typed(job, requireFit: !JobNotification.IsId(job.Id));
        }

        await RequireNoneInLanesAsync(id, isMissing: true, token).ConfigureAwait(false);
        return null;
    }

    public async Task<CancelOutcome> CancelAsync(string id, CancellationToken token)
    {
        var (jobs, job) = await LocateAsync(id, token).ConfigureAwait(false);
        var outcome = job is null || IsOwn(job)
            ? await jobs.CancelAsync(id, null, token).ConfigureAwait(false)
            : CancelOutcome.NotFound;
        if (outcome is not (CancelOutcome.Won or CancelOutcome.Stopped or CancelOutcome.Erased))
        {
            await RequireNoneInLanesAsync(id, outcome == CancelOutcome.NotFound, token).ConfigureAwait(false);
        }

        return outcome;
    }

    /// <summary>Changes a job in the collection that has it.</summary>
    /// <exception cref="InvalidOperationException">The job belongs to another service.</exception>
    public async Task<TResult> ChangeAsync<TResult>(
        string id, Func<JobsClient, Task<TResult>> change, CancellationToken token)
    {
        var (jobs, job) = await LocateAsync(id, token).ConfigureAwait(false);
        RequireOwn(id, job?.Meta);
        try
        {
            return await change(jobs).ConfigureAwait(false);
        }
        catch (TimeMachineException miss) when (miss.Code is RequestError.JobNotFound or RequestError.Finished)
        {
            await RequireNoneInLanesAsync(id, miss.Code == RequestError.JobNotFound, token).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stores a job that may replace another one. If others may use its id too, the write gets the stored job,
    /// and the condition that this has not changed.</summary>
    /// <exception cref="InvalidOperationException">The id belongs to another service or recipient.</exception>
    public async Task<TResult> WriteAsync<TResult>(
        JobSpec job, Func<JobsClient, ChangeOptions?, Job?, Task<TResult>> write, CancellationToken token)
    {
        ChangeOptions? condition = null;
        for (var tryCount = 1; ; tryCount++)
        {
            var (jobs, stored) = await LocateAsync(job.Id!, token).ConfigureAwait(false);
            RequireOwn(job.Id!, stored?.Meta);
            if (stored is { State: not (JobState.Succeeded or JobState.Cancelled or JobState.Expired) })
            {
                type.Format.RequireSameRecipient(job.Id!, stored.Meta!, job.Meta);
            }

            var version = stored?.Successor?.Version ?? stored?.Version;
            condition = type.Format.MayBeOfOthers(job.Id) ? ConditionOf(version, condition) : null;
            try
            {
                return await write(jobs, condition, condition is null ? null : stored).ConfigureAwait(false);
            }
            catch (TimeMachineException refusal) when (MayRepeat(refusal, condition, tryCount))
            {
                continue;
            }
        }
    }

    /// <exception cref="InvalidOperationException">The schedule belongs to another service or recipient.</exception>
    public async Task<Schedule> RepeatAsync(ScheduleSpec schedule, CancellationToken token)
    {
        var (schedules, id) = (client.Schedules(type.Collection), schedule.Id);
        var condition = type.Format.MayBeOfOthers(id) ? new ChangeOptions { IfAbsent = true } : null;
        for (var tryCount = 1; ; tryCount++)
        {
            try
            {
                return await schedules.PutAsync(schedule, condition, token).ConfigureAwait(false);
            }
            catch (TimeMachineException refusal) when (MayRepeat(refusal, condition, tryCount))
            {
                var stored = await RestReads.IfAllowedAsync(() => schedules.GetAsync(id, token)).ConfigureAwait(false);
                RequireOwn(id, stored?.Meta);
                type.Format.RequireSameRecipient(id, stored?.Meta ?? schedule.Meta, schedule.Meta);
                condition = ConditionOf(stored?.Version, condition);
            }
        }
    }

    /// <exception cref="InvalidOperationException">The schedule belongs to another service.</exception>
    public async Task RequireOwnScheduleAsync(string id, CancellationToken token)
    {
        if (type.Format.Owner is not null)
        {
            var schedules = client.Schedules(type.Collection);
            var stored = await RestReads.IfAllowedAsync(() => schedules.GetAsync(id, token)).ConfigureAwait(false);
            RequireOwn(id, stored?.Meta);
        }
    }

    public IAsyncEnumerable<Job<T>> ListAsync(JobFilter? filter, CancellationToken token)
    {
        var jobs = OwnCollections.ToAsyncEnumerable().SelectMany(own => own.ListAsync(filter, token));
        if (type.Shared is { } shared)
        {
            var ofAllTypes = client.Jobs(shared.Collection).ListAsync(filter, token);
            jobs = jobs.Concat(ofAllTypes.Where(job => shared.Has(job.Id)));
        }

        return ReadAsync(jobs);
    }

    /// <summary>A job that does not fit its type must not end a list, in which an operator looks for it.</summary>
    public IAsyncEnumerable<Job<T>> ReadAsync(IAsyncEnumerable<Job> jobs) =>
        jobs.Where(IsOfType).Select(job => Typed(job, requireFit: false));

    private Job<T> Typed(Job job, bool requireFit) =>
        new(job.Meta is null ? default : type.ReadStored(job.Meta, requireFit), job);

    /// <inheritdoc cref="JobsClient.RequireNoneInLanesAsync"/>
    private async Task RequireNoneInLanesAsync(string id, bool isMissing, CancellationToken token)
    {
        foreach (var own in OwnCollections)
        {
            if (type is { LaneOf: not null, Shared: null })
            {
                own.NoteLanes();
            }

            await own.RequireNoneInLanesAsync(id, isMissing, token).ConfigureAwait(false);
        }

        if (type.Shared is { } shared)
        {
            var ofAllTypes = client.Jobs(shared.Collection);
            ofAllTypes.NoteLanes();
            await ofAllTypes.RequireNoneInLanesAsync(shared.Name + SharedLanes.Separator + id, isMissing, token)
                .ConfigureAwait(false);
        }
    }

    private JobsClient HomeOf(string? id) => client.Jobs(type.CollectionOf(id)).ByFullId;

    private bool IsOwn(Job job) => type.Format.FindOtherOwner(job.Meta) is null;

    /// <summary>Notifications are stored in the collection that they report on. A finished one may have no meta.
    /// </summary>
    private bool IsOfType(Job job)
    {
        if (!JobNotification.IsId(job.Id))
        {
            return IsOwn(job);
        }

        return job.Route == type.Route
            && (job.Meta is null || JobNotification.Of(job.Id, job.Meta)!.IsFor(type.Route, job.Route));
    }

    private void RequireOwn(string id, string? meta)
    {
        if (type.Format.FindOtherOwner(meta) is { } owner)
        {
            throw new InvalidOperationException(
                $"The id '{id}' in the collection '{type.Collection}' belongs to the service '{owner}'. "
                + "Give each service its own collection or database.");
        }
    }

    /// <summary>If the id was taken, but nothing is found, the key may not read it.</summary>
    private static ChangeOptions? ConditionOf(long? version, ChangeOptions? last) =>
        version is null && last?.IfAbsent == true ? null : new() { IfVersion = version, IfAbsent = version is null };

    private static bool MayRepeat(TimeMachineException refusal, ChangeOptions? condition, int tryCount) =>
        refusal.Code == RequestError.VersionMismatch && condition is not null && tryCount < TriesMax;

    private async Task<BatchResult> MendAsync(JobSpec job, BatchResult result, CancellationToken token) =>
        RepeatedCreate.MayMatch(type, job, result.Error)
            ? await TryCreateAsync(job, token).ConfigureAwait(false)
            : result;

    private async Task<BatchResult> TryCreateAsync(JobSpec job, CancellationToken token)
    {
        try
        {
            return new BatchResult(await CreateAsync(job, token).ConfigureAwait(false), null);
        }
        catch (TimeMachineException failure)
        {
            return new BatchResult(null, failure.Error);
        }
    }

    /// <summary>Reads the job only if its collection or its owner is in doubt.</summary>
    private async Task<(JobsClient Jobs, Job? Job)> LocateAsync(string id, CancellationToken token)
    {
        if (type.FormerCollections.Count > 0)
        {
            return await FindAsync(id, token).ConfigureAwait(false);
        }

        var home = HomeOf(id);
        return type.Format.MayBeOfOthers(id)
            ? (home, await RestReads.IfAllowedAsync(() => home.GetAsync(id, token)).ConfigureAwait(false))
            : (home, null);
    }

    private async Task<(JobsClient Jobs, Job? Job)> FindAsync(string id, CancellationToken token)
    {
        var collections = type.CollectionOf(id) == type.Collection ? OwnCollections : [HomeOf(id)];
        foreach (var jobs in collections)
        {
            if (await jobs.GetAsync(id, token).ConfigureAwait(false) is { } job)
            {
                return (jobs, job);
            }
        }

        return (HomeOf(id), null);
    }
}
