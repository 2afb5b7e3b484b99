namespace TimeMachine.Orleans;

/// <summary>Holds back the job of a deadline that its grain has moved or cancelled while the job was on its way.
/// </summary>
/// <remarks>It reads the job in the grain's turn, so no call of the grain comes between the check and the handler. A
/// note in memory would not do, because the grain may have been activated on another silo since.</remarks>
internal sealed class ReplacedDeadlines(TimeMachineClient client) : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context) =>
        GrainJobAttempt.Of(context) is { DeadlineCollection: { } collection } attempt
            ? InvokeIfCurrentAsync(context, client.Jobs(collection).ByFullId, attempt)
            : context.Invoke();

    private static async Task InvokeIfCurrentAsync(
        IIncomingGrainCallContext context, JobsClient jobs, GrainJobAttempt attempt)
    {
        // The grain's code must stay in its context.
        var stored = await jobs.GetAsync(attempt.JobId).ConfigureAwait(true);
        if (stored is { Successor: null, IsStopped: false, State: not (JobState.Cancelled or JobState.Succeeded) }
            && stored.WebhookId == attempt.WebhookId)
        {
            await context.Invoke().ConfigureAwait(true);
        }
        else
        {
            context.Result = JobOutcome.Done;
        }
    }
}
