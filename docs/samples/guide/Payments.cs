using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Client;

namespace Shop;

public record PaymentTimeout(int Order);

public class Payments(IJobScheduler jobs, ConcurrentDictionary<int, string> orders)
{
    public static void AddTo(TimeMachineBuilder builder) => builder
        .AddJobType<PaymentTimeout, Payments>()
        .Services.AddSingleton(new ConcurrentDictionary<int, string>());

    public async Task OpenAsync(int order)
    {
        await jobs.ScheduleAsync(new PaymentTimeout(order), TimeSpan.FromMinutes(15), id: $"order-{order}");
        orders.TryAdd(order, "open");
    }

    public async Task<string> PayAsync(int order)
    {
        if (orders.TryUpdate(order, "paid", comparisonValue: "open"))
        {
            await jobs.CancelAsync<PaymentTimeout>($"order-{order}");
        }

        return StateOf(order);
    }

    public void Handle(PaymentTimeout job) => orders.TryUpdate(job.Order, "closed", comparisonValue: "open");

    public string StateOf(int order) => orders.GetValueOrDefault(order, "unknown");
}
