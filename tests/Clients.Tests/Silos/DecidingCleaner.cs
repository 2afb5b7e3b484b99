using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

public interface IDecidingCleaner : IGrainWithIntegerKey, IGrainJobHandler<Cleaning>;

public sealed class DecidingCleaner(Inbox inbox, CancellationTokenSource stop)
    : CleanerGrain(inbox, stop), IDecidingCleaner
{
    public async Task<JobOutcome> HandleJobAsync(
        Cleaning job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        await CleanAsync(cancellationToken);
        return JobOutcome.Done;
    }
}
