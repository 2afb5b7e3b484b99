using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop.Worker;
using TimeMachine.Testing;
using Xunit;

namespace Shop.Tests;

public sealed class OrderTests
{
    [Fact]
    public async Task Only_an_unpaid_order_is_canceled()
    {
        var token = TestContext.Current.CancellationToken;
        await using var timeMachine = await TimeMachineTestServer.StartAsync();
        var builder = Host.CreateApplicationBuilder();
        builder.AddOrderWorker();
        timeMachine.AddTo(builder.Services);
        using var worker = builder.Build();
        await timeMachine.ConnectWorkersAsync(worker.Services);
        await using var application = new WebApplicationFactory<Program>();
        await using var api = application.WithWebHostBuilder(host => host.ConfigureTestServices(timeMachine.AddTo));
        using var http = api.CreateClient();

        await http.PostAsync("/orders/1", null, token);
        await http.PostAsync("/orders/2", null, token);
        await http.PostAsync("/orders/1/payment", null, token);
        await timeMachine.AdvanceAsync(TimeSpan.FromMinutes(1), token);

        Assert.Equal([2], worker.Services.GetRequiredService<CanceledOrders>().All);
    }
}
