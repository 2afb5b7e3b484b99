using System.Text.Json;
using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Watches, through REST on the product's own node.</summary>
public sealed class WatchTests : IAsyncLifetime
{
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        foreach (var route in (string[])["shop/mail", "shop/fax", "other/fax"])
        {
            await SendAsync("PUT", $"/route/{route}", """{"type":"pull"}""");
        }
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_watch_names_the_routes_of_its_database_that_have_due_jobs_or_are_missing()
    {
        await SendAsync("POST", "/job/shop/orders", """{"delay_ms":0,"route":"mail"}""");
        await SendAsync("POST", "/job/shop/orders", """{"delay_ms":600000,"route":"fax"}""");
        await SendAsync("POST", "/job/other/orders", """{"delay_ms":0,"route":"fax"}""");

        var result = await SendAsync("POST", "/watch/shop", """{"routes":["fax","mail","mail","gone"]}""");

        Assert.Equal("""{"ready":["mail"],"missing":["gone"]}""", result.ToJsonString());
    }

    [Fact]
    public async Task A_route_that_sends_webhooks_is_ready_so_that_its_pull_reports_the_mistake()
    {
        await SendAsync("PUT", "/route/shop/hook", """{"webhook_url":"https://example.com/hook"}""");

        var result = await SendAsync("POST", "/watch/shop", """{"routes":["mail","hook"]}""");

        Assert.Equal("""{"ready":["hook"],"missing":[]}""", result.ToJsonString());
    }

    [Fact]
    public async Task A_worker_that_only_watches_is_listed_with_its_routes()
    {
        await SendAsync("POST", "/watch/shop", """{"routes":["fax","mail","gone"],"worker":"web-1"}""");

        var worker = Assert.Single((await SendAsync("GET", "/activity/shop/workers"))["workers"]!.AsArray())!;

        Assert.Equal(["fax", "mail"], worker["routes"]!.AsArray().Select(route => (string?)route!["id"]));
    }

    [Theory]
    [InlineData(0, 1, 400)]
    [InlineData(1, 0, 400)]
    [InlineData(257, 4, 400)]
    [InlineData(1, 257, 400)]
    [InlineData(256, 256, 200)]
    public async Task A_watch_has_up_to_256_valid_ids(int count, int length, int status)
    {
        var routes = Enumerable.Repeat(string.Concat(Enumerable.Repeat("\U0001F552", length)), count);

        var response = await _host.SendAsync("POST", "/watch/shop", JsonSerializer.Serialize(new { routes }));

        Assert.Equal(status, (int)response.Status);
        Assert.Equal(status == 200 ? null : "routes", (string?)response.Json["details"]?["field"]);
    }

    private async Task<JsonNode> SendAsync(string method, string path, string? body = null)
    {
        var response = await _host.SendAsync(method, path, body);
        Assert.InRange((int)response.Status, 200, 299);
        return response.Json;
    }
}
