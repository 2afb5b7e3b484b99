namespace TimeMachine.Client;

/// <summary>Handles the due jobs of one type, in a worker or by webhook. Register it with <c>AddHandler</c>. Each job
/// has its own service scope.</summary>
public abstract class JobHandler<T>
{
    /// <summary>Handles one job. If it throws, the cluster tries the job again after the route's backoff.</summary>
    /// <param name="job">The object that was scheduled.</param>
    /// <param name="context">The job's id and attempt.</param>
    /// <param name="cancellationToken">Canceled after the route's timeout. In a worker, also when the job is
    /// cancelled, when its lease may have lapsed, and when the worker cannot wait any longer to stop.</param>
    public abstract Task<JobOutcome> HandleAsync(T job, AttemptContext context, CancellationToken cancellationToken);
}
