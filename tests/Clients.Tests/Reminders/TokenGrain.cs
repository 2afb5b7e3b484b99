namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>Takes its ticks through the overload of newer versions of Orleans.</summary>
[GrainType("token")]
public sealed class TokenGrain(Ticks ticks) : Grain, IRemindable
{
    public Task ReceiveReminder(string reminderName, TickStatus status) =>
        throw new InvalidOperationException("The tick has no token.");

    public Task ReceiveReminder(string reminderName, TickStatus status, CancellationToken cancellationToken)
    {
        ticks.Enqueue(($"{reminderName}, cancellable: {cancellationToken.CanBeCanceled}", status));
        return Task.CompletedTask;
    }
}
