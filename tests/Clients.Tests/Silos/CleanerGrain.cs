using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

[GenerateSerializer]
public sealed record Cleaning;

public interface IQuietCleaner : IGrainWithIntegerKey, IGrainWithJobs<Cleaning>;

public interface IDecidingCleaner : IGrainWithIntegerKey, IGrainJobHandler<Cleaning>;

/// <summary>Makes its worker stop it, and returns when its token says so.</summary>
public abstract class CleanerGrain(Inbox inbox, CancellationTokenSource stop) : Grain
{
    protected async Task CleanAsync(CancellationToken token)
    {
        await stop.CancelAsync();
        await Task.WhenAny(new TaskCompletionSource().Task.WaitAsync(token));
        inbox.Enqueue("ended");
    }
}

public sealed class QuietCleaner(Inbox inbox, CancellationTokenSource stop) : CleanerGrain(inbox, stop), IQuietCleaner
{
    public Task ReceiveJobAsync(Cleaning job, GrainJobAttempt attempt, CancellationToken cancellationToken) =>
        CleanAsync(cancellationToken);
}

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
