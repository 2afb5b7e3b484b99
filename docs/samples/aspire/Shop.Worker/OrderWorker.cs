using Shop.Shared;
using TimeMachine.Client;

namespace Shop.Worker;

public static class OrderWorker
{
    /// <summary>Registers the worker, for the program and for its test.</summary>
    public static void AddOrderWorker(this IHostApplicationBuilder builder) => builder.Services
        .AddSingleton<CanceledOrders>()
        .AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
        .AddJobType<PaymentTimeout, CancelOrder>(new() { Name = PaymentTimeout.Name });
}
