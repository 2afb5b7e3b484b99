namespace TimeMachine.Orleans;

/// <summary>Holds back the job of a deadline that its grain has moved or cancelled while the job was on its way.
/// </summary>
/// <remarks>It checks the job and begins the handler in one turn, so no change comes between them. It reads the job
/// unless this activation has set it, because an earlier one may have changed it.</remarks>
internal sealed class ReplacedDeadlines(TimeMachineClient client, DeadlineTurns turns) : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context) =>
        GrainJobAttempt.Of(context) is { DeadlineCollection: not null } attempt
            ? InvokeIfCurrentAsync(context, attempt)
            : context.Invoke();

    /// <summary>The grain's code must stay in its context.</summary>
    private async Task InvokeIfCurrentAsync(IIncomingGrainCallContext context, GrainJobAttempt attempt)
    {
        Task? handler = null;
        while (handler is null)
        {
            handler = await turns.RunAsync(attempt.JobId, isChange: false, () => TryBeginAsync(context, attempt))
                .ConfigureAwait(true);
        }

        await handler.WaitAsync(CancellationToken.None).ConfigureAwait(true);
    }

    /// <returns>The handler, which may still run. Null if the grain has asked for a change during the read.</returns>
    private async Task<Task?> TryBeginAsync(IIncomingGrainCallContext context, GrainJobAttempt attempt)
    {
        if (KnownDeadlines.Of(context.TargetContext)?.TryTake(attempt) == true
            || await IsCurrentAsync(attempt).ConfigureAwait(true))
        {
            return turns.HasChange(attempt.JobId) ? null : context.Invoke();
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
