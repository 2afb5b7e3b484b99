using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

public interface IQuietCleaner : IGrainWithIntegerKey, IGrainWithJobs<Cleaning>;

public sealed class QuietCleaner(Inbox inbox, CancellationTokenSource stop) : CleanerGrain(inbox, stop), IQuietCleaner
{
    public Task ReceiveJobAsync(Cleaning job, GrainJobAttempt attempt, CancellationToken cancellationToken) =>
        CleanAsync(cancellationToken);
}
