namespace TimeMachine.Client;

/// <summary>The writes of <see cref="StoredJobs{T}"/>, for a type that is known only at run time.</summary>
internal interface IStoredJobs
{
    public Task<JobChange> CreateAsync(JobSpec job, CancellationToken token);

    public BatchJob ToBatchJob(JobSpec job);

    public Task<TResult> ChangeAsync<TResult>(
        string? id, Func<JobsClient, Task<TResult>> change, CancellationToken token);

    public Task<Schedule> RepeatAsync(ScheduleSpec schedule, CancellationToken token);
}
