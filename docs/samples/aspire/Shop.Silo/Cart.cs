using TimeMachine.Client;
using TimeMachine.Orleans;

namespace Shop.Silo;

[GenerateSerializer]
public sealed record CartReminder(string Item);

public interface ICart : IGrainWithIntegerKey, IGrainWithJobs<CartReminder>
{
    Task AddAsync(string item);
}

/// <summary>Reminds the customer once the cart has not changed for a while.</summary>
public sealed class Cart(IJobScheduler jobs, ILogger<Cart> logger) : Grain, ICart
{
    public Task AddAsync(string item) => jobs.SetAsync(
        this.JobFor(new CartReminder(item)), after: TimeSpan.FromSeconds(5), id: $"cart-{this.GetPrimaryKeyLong()}");

    public Task ReceiveJobAsync(CartReminder job, GrainJobAttempt attempt, CancellationToken token)
    {
        logger.LogInformation("Cart {Cart} still holds {Item}", this.GetPrimaryKeyLong(), job.Item);
        return Task.CompletedTask;
    }
}
