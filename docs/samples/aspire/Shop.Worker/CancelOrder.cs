using Shop.Shared;

namespace Shop.Worker;

public sealed class CancelOrder(CanceledOrders orders, ILogger<CancelOrder> logger)
{
    public void Handle(PaymentTimeout job)
    {
        orders.Add(job.Order);
        logger.LogInformation("Order {Order} was not paid", job.Order);
    }
}
