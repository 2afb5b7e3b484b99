using Shop.Shared;
using TimeMachine.Client;

namespace Shop.Worker;

public static class OrderWorker
{
    /// <summary>Registers the worker, for the program and for its test.</summary>
    public static void AddOrderWorker(this IHostApplicationBuilder builder) => builder.Services
        .AddSingleton<CanceledOrders>()
        .AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
        .AddRoute(PaymentTimeout.Route, RouteSpec.ForWorkers)
        .AddJob<PaymentTimeout>(PaymentTimeout.Collection, PaymentTimeout.Route)
        .AddHandler<PaymentTimeout, CancelOrder>()
        .AddWorker(PaymentTimeout.Route);
}
