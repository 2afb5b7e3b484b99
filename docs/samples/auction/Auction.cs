using TimeMachine.Orleans;

namespace Auctions;

[GenerateSerializer]
public record Close;

[GenerateSerializer]
public record Lot(int Price, bool IsClosed);

public interface IAuction : IGrainWithStringKey, IGrainWithJobs<Close>
{
    public Task<Lot> BidAsync(int price);

    public Task<Lot> ReadAsync();
}

public class Auction : Grain<Lot>, IAuction
{
    public async Task<Lot> BidAsync(int price)
    {
        if (!State.IsClosed && price > State.Price)
        {
            await this.SetJobAsync(new Close(), after: TimeSpan.FromSeconds(10));
            State = State with { Price = price };
            await WriteStateAsync();
        }

        return State;
    }

    public Task<Lot> ReadAsync() => Task.FromResult(State);

    public Task ReceiveJobAsync(Close job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        State = State with { IsClosed = true };
        return WriteStateAsync();
    }
}
