using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>Handles the due jobs of one type, in a worker or by webhook. Register it with <c>AddHandler</c>. Each job
/// has its own service scope.</summary>
public abstract class JobHandler<T> : IJobHandler<T>
{
    /// <inheritdoc cref="IJobHandler{T}.HandleAsync"/>
    public abstract Task<JobOutcome> HandleAsync(T job, AttemptContext context, CancellationToken cancellationToken);

    async Task<JobResult> IJobHandler<T>.HandleAsync(
        T job, WebhookContext context, CancellationToken cancellationToken) =>
        await HandleAsync(job, new AttemptContext(context), cancellationToken).ConfigureAwait(false);
}
