namespace TimeMachine.Orleans;

/// <summary>A grain that receives jobs of one type, and decides their outcomes. A job activates the grain if necessary.
/// </summary>
/// <typeparam name="T">The job's data. Orleans must be able to serialize it.</typeparam>
[Alias("timemachine.grain-job-handler`1")]
public interface IGrainJobHandler<T> : IGrain
{
    /// <inheritdoc cref="IGrainWithJobs{T}.ReceiveJobAsync"/>
    [Alias("handle"), ResponseTimeout("1.00:00:00")]
    public Task<JobOutcome> HandleJobAsync(T job, GrainJobAttempt attempt, CancellationToken cancellationToken);
}
