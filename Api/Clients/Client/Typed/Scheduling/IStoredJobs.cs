namespace TimeMachine.Client;

/// <summary>The writes of <see cref="StoredJobs{T}"/>, for a type that is known only at run time.</summary>
internal interface IStoredJobs
{
    public Task<JobChange> CreateAsync(JobSpec job, CancellationToken token);

    /// <summary>Returns whether a change must first read the job, because its collection or its owner is uncertain.
    /// </summary>
    public bool NeedsRead(string id);

    public BatchJob ToBatchJob(JobSpec job);

    public Task<TResult> WriteAsync<TResult>(
        JobSpec job, Func<JobsClient, ChangeOptions?, Job?, Task<TResult>> write, CancellationToken token);

    public Task<Schedule> RepeatAsync(ScheduleSpec schedule, CancellationToken token);
}
