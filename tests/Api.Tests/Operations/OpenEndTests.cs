using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Requests that leave a limit or a field open.</summary>
public sealed class OpenEndTests : IAsyncLifetime
{
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ApiHost.StartAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("""{"vnodes":64,"replicas":3}""", 200, "ok")]
    [InlineData("""{"replicas":3}""", 400, "vnodes is required")]
    [InlineData("""{"vnodes":64}""", 400, "replicas is required")]
    public async Task A_configuration_needs_both_numbers(string body, int status, string text)
    {
        var response = await _host.SendAsync("POST", "/cluster/configure", body);

        Assert.Equal(status, response.Status);
        Assert.Contains(text, response.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_list_of_routes_without_a_limit_has_all_routes()
    {
        var routes = _host.Cluster.Grains.Routes("many");
        for (var i = 0; i <= Limits.PageItemsMax; i++)
        {
            await routes.CreateAsync(new RouteSpec { Id = $"r{i}", WebhookUrl = "https://a.example/" });
        }

        var all = (await _host.SendAsync("GET", "/route/many")).Json;
        var page = (await _host.SendAsync("GET", "/route/many?limit=7")).Json;

        Assert.Equal((Limits.PageItemsMax + 1, null), (all["routes"]!.AsArray().Count, (string?)all["cursor"]));
        Assert.Equal(7, page["routes"]!.AsArray().Count);
    }

    [Theory]
    [InlineData("from=1&to=9007199254740991")]
    [InlineData("from=1&to=9223372036854775807")]
    public async Task The_time_1_means_long_ago_and_the_largest_integers_mean_no_end(string range)
    {
        await _host.SendAsync("PUT", "/route/shop/hook", """{"webhook_url":"https://a.example/"}""");

        var created = await _host.SendAsync("POST", "/job/shop/c", """{"trigger_time":1,"route":"hook","meta":1}""");
        var list = await _host.SendAsync("GET", "/job/shop/c?" + range);

        Assert.Equal((201, 200), (created.Status, list.Status));
        Assert.Single(list.Json["jobs"]!.AsArray());
    }
}
