using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

public interface IParcelGrain<T> : IGrainWithStringKey, IGrainWithJobs<T>;

public sealed class ParcelGrain<T>(Inbox inbox) : Grain, IParcelGrain<T>
{
    public Task ReceiveJobAsync(T job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        inbox.Enqueue(job);
        return Task.CompletedTask;
    }
}
