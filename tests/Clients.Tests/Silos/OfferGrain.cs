using TimeMachine.Clients.Tests.Typed;

namespace TimeMachine.Clients.Tests.Silos;

public sealed record OfferEnd(int Offer);

public interface IOffer : IGrainWithIntegerKey
{
    public Task CloseAsync();
}

/// <summary>A grain that knows nothing about jobs.</summary>
public sealed class OfferGrain(Inbox inbox) : Grain, IOffer
{
    public Task CloseAsync()
    {
        inbox.Enqueue(this.GetPrimaryKeyLong());
        return Task.CompletedTask;
    }
}
