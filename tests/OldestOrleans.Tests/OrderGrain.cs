using TimeMachine.Clients.Tests.Reminders;
using TimeMachine.Orleans;

namespace TimeMachine.OldestOrleans.Tests;

[GenerateSerializer]
public sealed record Deadline(string Text);

public interface IOrderGrain : IGrainWithStringKey, IGrainWithJobs<Deadline>
{
    public Task PlaceAsync();
}

public sealed class OrderGrain(IJobScheduler jobs, Ticks ticks) : Grain, IOrderGrain
{
    public Task PlaceAsync() => jobs.ScheduleAsync(this.JobFor(new Deadline("unpaid")), TimeSpan.Zero);

    public Task ReceiveJobAsync(Deadline job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        ticks.Enqueue(($"{this.GetPrimaryKeyString()}: {job.Text}", default));
        return Task.CompletedTask;
    }
}
