using Shop.Shared;
using TimeMachine.Client;

namespace Shop.Worker;

public sealed class CancelOrder(CanceledOrders orders, ILogger<CancelOrder> logger) : JobHandler<PaymentTimeout>
{
    public override Task<JobOutcome> HandleAsync(PaymentTimeout job, AttemptContext context, CancellationToken token)
    {
        orders.Add(job.Order);
        logger.LogInformation("Order {Order} was not paid", job.Order);
        return Task.FromResult(JobOutcome.Done);
    }
}
