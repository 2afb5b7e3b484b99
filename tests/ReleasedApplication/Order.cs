using TimeMachine.Orleans;

namespace TimeMachine.ReleasedApplication;

[GenerateSerializer]
public sealed record Deadline(string Reason, Speed Speed)
{
    /// <summary>JSON loses a field, so the job also has Orleans' own serialization.</summary>
    [Id(0)]
    private int _cents;

    public int ReadCents() => _cents;

    public Deadline WithCents(int cents) => this with { _cents = cents };
}

public interface IOrder : IGrainWithIntegerKey, IGrainWithJobs<Deadline>
{
    public Task RemindAsync();

    public Task<string[]> ListRemindersAsync();
}

/// <summary>Prints its jobs and the ticks of its reminder.</summary>
public sealed class Order : Grain, IOrder, IRemindable
{
    private static readonly TimeSpan Period = TimeSpan.FromDays(30);

    public Task RemindAsync() => this.RegisterOrUpdateReminder("renew", Period, Period);

    public async Task<string[]> ListRemindersAsync() =>
        [.. (await this.GetReminders()).Select(static reminder => reminder.ReminderName)];

    public Task ReceiveJobAsync(Deadline job, GrainJobAttempt attempt, CancellationToken cancellationToken) =>
        PrintAsync($"{job.Reason}, {job.Speed}, {job.ReadCents()} cents");

    public Task ReceiveReminder(string reminderName, TickStatus status) =>
        PrintAsync($"{reminderName} every {status.Period.Days} days");

    private Task PrintAsync(string text) => Console.Out.WriteLineAsync($"order {this.GetPrimaryKeyLong()}: {text}");
}
