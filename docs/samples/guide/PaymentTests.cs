using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Client;
using TimeMachine.Testing;

namespace Shop;

public class PaymentTests
{
    [Fact]
    public async Task Only_an_unpaid_order_is_closed()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        var services = new ServiceCollection().AddLogging();
        Payments.AddTo(services.AddTimeMachine(_ => { }));
        cluster.AddTo(services);
        await using var shop = services.BuildServiceProvider();
        await cluster.ConnectWorkersAsync(shop);
        var payments = shop.GetRequiredService<Payments>();

        await payments.OpenAsync(41);
        await payments.OpenAsync(42);
        await payments.PayAsync(41);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(15), CancellationToken.None);

        Assert.Equal("order-42", Assert.Single(cluster.Deliveries).JobId);
        Assert.Equal("paid", payments.StateOf(41));
        Assert.Equal("closed", payments.StateOf(42));
    }
}
