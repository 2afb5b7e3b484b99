namespace Shop.Shared;

/// <summary>The job that the web API schedules and the worker runs.</summary>
public sealed record PaymentTimeout(int Order)
{
    public const string Name = "payment-timeouts";
}
