namespace TimeMachine.Clients.Tests.Reminders;

public interface ISleeperGrain : IGrainWithStringKey
{
    public Task WakeAsync();
}

/// <summary>Registers two reminders at each activation, and deactivates after each tick.</summary>
[GrainType("sleeper")]
public sealed class SleeperGrain(Ticks ticks) : Grain, ISleeperGrain, IRemindable
{
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        // Without this end, an endless chain of activations would hang the test.
        if (ticks.Count < 100)
        {
            await this.RegisterOrUpdateReminder("x", TimeSpan.Zero, Period, cancellationToken);
            await this.RegisterOrUpdateReminder("y", TimeSpan.Zero, 1.25 * Period, cancellationToken);
        }
    }

    public Task WakeAsync() => Task.CompletedTask;

    public Task ReceiveReminder(string reminderName, TickStatus status)
    {
        ticks.Enqueue(($"{this.GetPrimaryKeyString()}: {reminderName}", status));
        DeactivateOnIdle();
        return Task.CompletedTask;
    }
}
