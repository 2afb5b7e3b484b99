using TimeMachine.Clients.Tests.Typed;

namespace TimeMachine.Clients.Tests.Silos;

[GenerateSerializer]
public sealed record Cleaning;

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
