namespace TimeMachine.Clients.Tests.Reminders;

public interface IBellGrain : IGrainWithStringKey
{
    public Task<IGrainReminder> SetAsync(string name, TimeSpan due, TimeSpan period);

    public Task<IGrainReminder?> GetAsync(string name);

    public Task ClearAsync(IGrainReminder handle);

    public Task<string[]> ListAsync();
}

[GrainType("bell")]
public sealed class BellGrain(Ticks ticks) : Grain, IBellGrain, IRemindable
{
    public Task<IGrainReminder> SetAsync(string name, TimeSpan due, TimeSpan period) =>
        this.RegisterOrUpdateReminder(name, due, period);

    public Task<IGrainReminder?> GetAsync(string name) => this.GetReminder(name);

    public Task ClearAsync(IGrainReminder handle) => this.UnregisterReminder(handle);

    public async Task<string[]> ListAsync() =>
        [.. (await this.GetReminders()).Select(reminder => reminder.ReminderName).Order(StringComparer.Ordinal)];

    public Task ReceiveReminder(string reminderName, TickStatus status)
    {
        ticks.Enqueue(($"{this.GetPrimaryKeyString()}: {reminderName}", status));
        return ticks.During();
    }
}
