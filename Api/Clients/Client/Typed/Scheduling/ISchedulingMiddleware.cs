namespace TimeMachine.Client;

/// <summary>Changes or refuses each typed job before it is stored, for example to tag it with the caller's tenant. It
/// comes from the same service scope as the <see cref="IJobScheduler"/> or the outbox that calls it.</summary>
/// <remarks>It is synchronous, because an outbox schedules without waiting. It must be thread-safe.</remarks>
public interface ISchedulingMiddleware
{
    /// <summary>Returns the job to store. If it throws, the caller gets the exception, and nothing is stored.</summary>
    /// <param name="job">The job so far. For a recurring schedule, it has no time, and must not get a lane. A
    /// lane's key is added to the id after the last middleware.</param>
    /// <param name="data">The object that is being scheduled.</param>
    public JobSpec Prepare(JobSpec job, object data);
}
