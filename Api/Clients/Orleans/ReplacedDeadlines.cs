namespace TimeMachine.Orleans;

/// <summary>Holds back the job of a deadline that its grain has moved or cancelled while the job was on its way.
/// </summary>
/// <remarks>It reads the job and begins the handler in one turn, so no change comes between them. A note in memory
/// would not do, because the grain may have been activated on another silo since.</remarks>
internal sealed class ReplacedDeadlines(TimeMachineClient client, DeadlineTurns turns) : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context) =>
        GrainJobAttempt.Of(context) is { DeadlineCollection: not null } attempt
            ? turns.RunAsync(attempt.JobId, () => BeginIfCurrentAsync(context, attempt)).Unwrap()
            : context.Invoke();

    /// <returns>The handler, which may still run.</returns>
    private async Task<Task> BeginIfCurrentAsync(IIncomingGrainCallContext context, GrainJobAttempt attempt)
    {
        // The grain's code must stay in its context.
        if (await IsCurrentAsync(attempt).ConfigureAwait(true))
        {
            return context.Invoke();
        }

        context.Result = JobOutcome.Done;
        return Task.CompletedTask;
    }

    private async Task<bool> IsCurrentAsync(GrainJobAttempt attempt)
    {
        try
        {
            var jobs = client.Jobs(attempt.DeadlineCollection!).ByFullId;
            return await jobs.GetAsync(attempt.JobId).ConfigureAwait(false) is
            { Successor: null, IsStopped: false, State: not (JobState.Cancelled or JobState.Succeeded) } stored
                && stored.WebhookId == attempt.WebhookId;
        }
        catch (TimeMachineException failure) when (failure.Error.IsTransient)
        {
            throw new UncheckedDeadlineException($"The deadline could not be read. {failure.Message}");
        }
    }
}
