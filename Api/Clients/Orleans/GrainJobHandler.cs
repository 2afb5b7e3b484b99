namespace TimeMachine.Orleans;

/// <summary>Turns a due job into a call of its grain, on whichever silo that is.</summary>
internal sealed class GrainJobHandler<T>(IGrainFactory grains) : IJobHandler<GrainJob<T>>
{
    public async Task<JobResult> HandleAsync(
        GrainJob<T> job, WebhookContext context, CancellationToken cancellationToken)
    {
        if (!GrainId.TryParse(job.Grain, out var id))
        {
            return JobResult.Never.Because("The meta of the job names no grain.");
        }

        var attempt = new GrainJobAttempt(context.JobId, context.WebhookId, context.Attempt, context.TriggerTime);
        await grains.GetGrain<IGrainWithJobs<T>>(id).ReceiveJobAsync(job.Data, attempt, cancellationToken)
            .ConfigureAwait(false);
        return JobResult.Done;
    }
}
