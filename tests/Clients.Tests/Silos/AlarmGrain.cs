using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

public interface IAlarmGrain : IGrainWithStringKey, IGrainWithJobs<Snooze>
{
    public Task SetAsync(string name, TimeSpan due, TimeSpan period);

    public Task ClearAsync(string name);

    public Task<string[]> ListAsync();

    public Task SnoozeAndSleepAsync(TimeSpan after);
}

[GenerateSerializer]
public sealed record Snooze(string Text);

/// <summary>A grain that knows nothing about the provider of its reminders.</summary>
public sealed class AlarmGrain(IJobScheduler jobs, Rings rings) : Grain, IAlarmGrain, IRemindable
{
    public Task SetAsync(string name, TimeSpan due, TimeSpan period) =>
        this.RegisterOrUpdateReminder(name, due, period);

    public async Task ClearAsync(string name) => await this.UnregisterReminder((await this.GetReminder(name))!);

    public async Task<string[]> ListAsync() =>
        [.. (await this.GetReminders()).Select(reminder => reminder.ReminderName).Order(StringComparer.Ordinal)];

    public async Task SnoozeAndSleepAsync(TimeSpan after)
    {
        await jobs.ScheduleAsync(this.JobFor(new Snooze("own")), after);
        DeactivateOnIdle();
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) => RingAsync(reminderName, status);

    public Task ReceiveJobAsync(Snooze job, GrainJobAttempt attempt, CancellationToken cancellationToken) =>
        RingAsync(job.Text, default);

    private Task RingAsync(string text, TickStatus status)
    {
        rings.Enqueue(($"{this.GetPrimaryKeyString()}: {text}", status));
        return text == "broken" ? throw new InvalidOperationException("The bell is broken.") : Task.CompletedTask;
    }
}
