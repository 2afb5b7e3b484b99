namespace TimeMachine.Client;

/// <summary>Runs around the handlers of an application's workers, for example to set a tenant or to open a transaction.
/// It comes from the job's service scope. Webhooks pass through the middleware of ASP.NET Core instead.</summary>
public interface IWorkerMiddleware
{
    /// <summary>Handles one job. Its outcome or its exception counts as that of the handler.</summary>
    /// <param name="job">The job.</param>
    /// <param name="next">The next middleware, or the handler. A typed handler is created only by this call.</param>
    /// <param name="cancellationToken">Canceled when the job must stop.</param>
    public Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken cancellationToken);
}

/// <summary>Calls the next <see cref="IWorkerMiddleware"/>, or the handler.</summary>
public delegate Task<JobOutcome> NextHandler(PulledJob job, CancellationToken cancellationToken);
