using Orleans.Concurrency;
using Orleans.Serialization.Invocation;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public interface ITowerGrain : IGrainWithStringKey, IGrainWithJobs<string>
{
    /// <summary>Registers a reminder, and stays busy until it has ticked.</summary>
    [ResponseTimeout("00:05:00")]
    public Task WaitForTickAsync(TimeSpan due);
}

[GrainType("town/tower"), MayInterleave(nameof(MayInterleave))]
public sealed class TowerGrain(Ticks ticks) : Grain, ITowerGrain, IRemindable
{
    private readonly TaskCompletionSource _ticked = new();

    public static bool MayInterleave(IInvokable request) => request.IsReminderTick();

    public async Task WaitForTickAsync(TimeSpan due)
    {
        await this.RegisterOrUpdateReminder("noon", due, TimeSpan.FromDays(1));
        await ticks.During();
        await _ticked.Task.WaitAsync(TimeSpan.FromMinutes(5));
    }

    public Task ReceiveReminder(string reminderName, TickStatus status)
    {
        ticks.Enqueue(($"{this.GetPrimaryKeyString()}: {reminderName}", status));
        _ticked.TrySetResult();
        return Task.CompletedTask;
    }

    public Task ReceiveJobAsync(string job, GrainJobAttempt attempt, CancellationToken cancellationToken) =>
        ReceiveReminder(job, default);
}
