using System.Net;

namespace TimeMachine.Client;

/// <summary>The stored jobs of one type. They may be in a former collection, have the plain meta of an earlier release,
/// or share their collection with another service.</summary>
internal sealed class StoredJobs<T>(TimeMachineClient client, JobType<T> type)
{
    private JobsClient Current => client.Jobs(type.Collection);

    private IEnumerable<JobsClient> Collections =>
        type.FormerCollections.Prepend(type.Collection).Select(name => client.Jobs(name));

    public async Task<JobChange> CreateAsync(JobSpec job, CancellationToken token)
    {
        var jobs = job.Id is not null && type.FormerCollections.Count > 0
            ? (await FindAsync(job.Id, token).ConfigureAwait(false)).Jobs
            : Current;
        try
        {
            return await jobs.CreateAsync(job, null, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (FindPlainTwin(job, refusal.Error) is { } plain)
        {
            return await jobs.CreateAsync(plain, null, token).ConfigureAwait(false);
        }
    }

    public async Task<IReadOnlyList<JobChange>> CreateManyAsync(List<JobSpec> jobs, CancellationToken token)
    {
        try
        {
            return await Current.CreateManyAsync(jobs, token).ConfigureAwait(false);
        }
        catch (JobBatchException failure)
        {
            var results = failure.Results.ToList();
            for (var i = 0; i < results.Count; i++)
            {
                if (FindPlainTwin(jobs[i], results[i].Error) is { } plain)
                {
                    results[i] = await TryCreateAsync(plain, token).ConfigureAwait(false);
                }
            }

            return results.Exists(static result => result.Error is not null)
                ? throw new JobBatchException(results)
                : results.ConvertAll(static result => result.Job!);
        }
    }

    public async Task<Job<T>?> GetAsync(string id, CancellationToken token) =>
        (await FindAsync(id, token).ConfigureAwait(false)).Job is { } job && IsOwn(job) ? Typed(job) : null;

    public async Task<CancelOutcome> CancelAsync(string id, CancellationToken token)
    {
        var (jobs, job) = await LocateAsync(id, token).ConfigureAwait(false);
        return job is null || IsOwn(job)
            ? await jobs.CancelAsync(id, null, token).ConfigureAwait(false)
            : CancelOutcome.NotFound;
    }

    /// <summary>Changes a job in the collection that has it.</summary>
    /// <exception cref="InvalidOperationException">The job belongs to another service.</exception>
    public async Task<TResult> ChangeAsync<TResult>(
        string? id, Func<JobsClient, Task<TResult>> change, CancellationToken token)
    {
        var (jobs, job) = await LocateAsync(id!, token).ConfigureAwait(false);
        RequireOwn(id!, job?.Meta);
        return await change(jobs).ConfigureAwait(false);
    }

    /// <exception cref="InvalidOperationException">The schedule belongs to another service.</exception>
    public async Task<Schedule> RepeatAsync(ScheduleSpec schedule, CancellationToken token)
    {
        var schedules = client.Schedules(type.Collection);
        if (type.Format.Owner is not null)
        {
            var stored = await IfAllowedAsync(() => schedules.GetAsync(schedule.Id, token)).ConfigureAwait(false);
            RequireOwn(schedule.Id, stored?.Meta);
        }

        return await schedules.PutAsync(schedule, null, token).ConfigureAwait(false);
    }

    public IAsyncEnumerable<Job<T>> ListAsync(JobFilter? filter, CancellationToken token) =>
        ReadAsync(Collections.ToAsyncEnumerable().SelectMany(jobs => jobs.ListAsync(filter, token)));

    public IAsyncEnumerable<Job<T>> ReadAsync(IAsyncEnumerable<Job> jobs) => jobs.Where(IsOwn).Select(Typed);

    /// <summary>A job that does not fit its type must not end a list, in which an operator looks for it.</summary>
    private Job<T> Typed(Job job) =>
        new(job.Meta is null ? default : type.Format.Read(job.Meta, requireFit: false), job);

    private bool IsOwn(Job job) => type.Format.FindOtherOwner(job.Meta) is null;

    private void RequireOwn(string id, string? meta)
    {
        if (type.Format.FindOtherOwner(meta) is { } owner)
        {
            throw new InvalidOperationException(
                $"The id '{id}' in the collection '{type.Collection}' belongs to the service '{owner}'. "
                + "Give each service its own collection or database.");
        }
    }

    /// <summary>A repeated create must also succeed if the first one has stored the plain meta.</summary>
    private JobSpec? FindPlainTwin(JobSpec job, RequestError? error) =>
        error is { Code: RequestError.JobExists, Details.SameContent: false }
        && type.Format.ToPlain(job.Meta) is var plain && plain != job.Meta
            ? job with { Meta = plain }
            : null;

    private async Task<BatchResult> TryCreateAsync(JobSpec job, CancellationToken token)
    {
        try
        {
            return new BatchResult(await Current.CreateAsync(job, null, token).ConfigureAwait(false), null);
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

        return type.Format.Owner is null
            ? (Current, null)
            : (Current, await IfAllowedAsync(() => Current.GetAsync(id, token)).ConfigureAwait(false));
    }

    private async Task<(JobsClient Jobs, Job? Job)> FindAsync(string id, CancellationToken token)
    {
        foreach (var jobs in Collections)
        {
            if (await jobs.GetAsync(id, token).ConfigureAwait(false) is { } job)
            {
                return (jobs, job);
            }
        }

        return (Current, null);
    }

    /// <summary>A key without the scope <c>read</c> can still change jobs. Their owner is then not checked.</summary>
    private static async Task<TResult?> IfAllowedAsync<TResult>(Func<Task<TResult?>> read)
        where TResult : class
    {
        try
        {
            return await read().ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == (int)HttpStatusCode.Forbidden)
        {
            return null;
        }
    }
}
