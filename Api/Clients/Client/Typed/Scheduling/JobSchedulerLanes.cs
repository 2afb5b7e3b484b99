namespace TimeMachine.Client;

/// <summary>Finds a job of a lane by the lane's key and by the id with which it was scheduled.</summary>
/// <remarks>Only the key of the lane is used. Each method passes the result of <see cref="IJobScheduler.IdOf"/> to the
/// method of the same name.</remarks>
public static class JobSchedulerLanes
{
    /// <inheritdoc cref="IJobScheduler.GetAsync{T}(string, CancellationToken)"/>
    public static Task<Job<T>?> GetAsync<T>(
        this IJobScheduler jobs, JobLane lane, string id, CancellationToken cancellationToken = default) =>
        jobs.GetAsync<T>(jobs.IdOf<T>(lane, id), cancellationToken);

    /// <inheritdoc cref="IJobScheduler.CancelAsync{T}(string, CancellationToken)"/>
    public static Task<CancelOutcome> CancelAsync<T>(
        this IJobScheduler jobs, JobLane lane, string id, CancellationToken cancellationToken = default) =>
        jobs.CancelAsync<T>(jobs.IdOf<T>(lane, id), cancellationToken);

    /// <inheritdoc cref="IJobScheduler.MoveAsync{T}(string, TimeSpan, CancellationToken)"/>
    public static Task<JobChange> MoveAsync<T>(
        this IJobScheduler jobs,
        JobLane lane,
        string id,
        TimeSpan after,
        CancellationToken cancellationToken = default) =>
        jobs.MoveAsync<T>(jobs.IdOf<T>(lane, id), after, cancellationToken);

    /// <inheritdoc cref="IJobScheduler.MoveAsync{T}(string, DateTimeOffset, CancellationToken)"/>
    public static Task<JobChange> MoveAsync<T>(
        this IJobScheduler jobs,
        JobLane lane,
        string id,
        DateTimeOffset at,
        CancellationToken cancellationToken = default) =>
        jobs.MoveAsync<T>(jobs.IdOf<T>(lane, id), at, cancellationToken);

    /// <inheritdoc cref="IJobScheduler.RunAsync{T}(string, CancellationToken)"/>
    public static Task<JobChange> RunAsync<T>(
        this IJobScheduler jobs, JobLane lane, string id, CancellationToken cancellationToken = default) =>
        jobs.RunAsync<T>(jobs.IdOf<T>(lane, id), cancellationToken);

    /// <inheritdoc cref="IJobScheduler.GiveUpAsync{T}(string, CancellationToken)"/>
    public static Task<JobChange> GiveUpAsync<T>(
        this IJobScheduler jobs, JobLane lane, string id, CancellationToken cancellationToken = default) =>
        jobs.GiveUpAsync<T>(jobs.IdOf<T>(lane, id), cancellationToken);

    /// <inheritdoc cref="IJobScheduler.RedriveAsync{T}(string, CancellationToken)"/>
    public static Task<JobChange> RedriveAsync<T>(
        this IJobScheduler jobs, JobLane lane, string id, CancellationToken cancellationToken = default) =>
        jobs.RedriveAsync<T>(jobs.IdOf<T>(lane, id), cancellationToken);

    /// <inheritdoc cref="IJobScheduler.ReplayAsync{T}(string, CancellationToken)"/>
    public static Task<JobChange> ReplayAsync<T>(
        this IJobScheduler jobs, JobLane lane, string id, CancellationToken cancellationToken = default) =>
        jobs.ReplayAsync<T>(jobs.IdOf<T>(lane, id), cancellationToken);
}
