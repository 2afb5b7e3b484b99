using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Time.Testing;
using Shop;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>The test of the guide, with the sample application as it is and with a planted bug.</summary>
public sealed class ShopTests
{
    [Fact]
    public async Task A_subscription_is_billed_on_the_last_day_of_each_month()
    {
        await using var application = new WebApplicationFactory<Program>();

        await CheckAYearAsync(application);
    }

    [Fact]
    public async Task The_same_test_finds_a_billing_day_that_drifts_after_February()
    {
        await using var correct = new WebApplicationFactory<Program>();
        await using var faulty = correct.WithWebHostBuilder(
            host => host.ConfigureTestServices(services => services.AddSingleton<BillingCalendar, DriftingCalendar>()));

        var failure = await Assert.ThrowsAnyAsync<Xunit.Sdk.XunitException>(() => CheckAYearAsync(faulty));

        Assert.Contains("[31, 28, 28, 28", failure.Message, StringComparison.Ordinal);
    }

    private static async Task CheckAYearAsync(WebApplicationFactory<Program> application)
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2030, 1, 31, 12, 0, 0, TimeSpan.Zero));
        await using var timeMachine = await TimeMachineTestServer.StartAsync(time);
        await using var shop = application.WithWebHostBuilder(host => host.ConfigureTestServices(timeMachine.AddTo));
        using var http = shop.CreateClient();
        await timeMachine.ConnectWorkersAsync(shop.Services);

        await http.PostAsync("/subscriptions/ada", null);
        await timeMachine.AdvanceAsync(TimeSpan.FromDays(364));

        var days = timeMachine.Deliveries.Select(delivery => delivery.SentAt.Day).ToList();
        Assert.Equal([31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31], days);
        Assert.Equal(12, shop.Services.GetRequiredService<List<Invoice>>().Count);
    }

    private sealed class DriftingCalendar : BillingCalendar
    {
        public override DateTimeOffset DateOf(Renewal renewal, DateTimeOffset previous) => previous.AddMonths(1);
    }
}
