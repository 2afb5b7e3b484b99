namespace TimeMachine.Orleans;

/// <summary>Runs in the activation of the grain, as one of its calls.</summary>
internal sealed class ReminderExtension(IGrainContextAccessor contexts) : IReminderExtension
{
    public Task ReceiveReminderAsync(string name, TickStatus status, CancellationToken cancellationToken)
    {
        ActivatingTick.End();
        return contexts.GrainContext.GrainInstance is IRemindable grain
            ? Remindables.TickAsync(grain, name, status, cancellationToken)
            : throw new ReminderException($"The grain {contexts.GrainContext.GrainId} does not implement IRemindable.");
    }
}
