using TimeMachine.Client;

namespace TimeMachine.ReminderSilo;

/// <summary>Tells a grain which period a tick belongs to, however late it is. Orleans' own ticks lack it.</summary>
internal sealed class NominalTimes : IWorkerMiddleware
{
    public const string Key = "nominal";

    public async Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken cancellationToken)
    {
        RequestContext.Set(Key, job.NominalTime!.Value.UtcDateTime);
        return await next(job, cancellationToken);
    }
}
