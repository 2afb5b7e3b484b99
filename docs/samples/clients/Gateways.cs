using Microsoft.Extensions.Hosting;
using TimeMachine.Client;

namespace Shop;

/// <summary>A job that sends an invoice.</summary>
/// <param name="Order">The number of the order.</param>
public sealed record Invoice(int Order);

/// <summary>Uses an application's Orleans client for its job types.</summary>
public static class Gateways
{
    /// <summary>Adds the scheduler, the workers, and the repeats of the application's own calls.</summary>
    public static TimeMachineBuilder AddGateways(this IHostApplicationBuilder builder)
    {
        var timeMachine = builder.Services.AddTimeMachine().UseOrleansGateways();
        return timeMachine;
    }

    /// <summary>Adds a job type with its handler.</summary>
    public static void AddInvoices(this TimeMachineBuilder timeMachine)
    {
        timeMachine.AddJobType((Invoice job) => Console.WriteLine($"invoice for order {job.Order}"));
    }
}
