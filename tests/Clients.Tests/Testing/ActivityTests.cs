using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

public sealed class ActivityTests : IAsyncLifetime
{
    private TimeMachineTestServer _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        await _cluster.Client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/hook" });
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_route_is_shown_as_held_until_its_recipient_accepts_jobs_again()
    {
        _cluster.RespondWith(HttpStatusCode.ServiceUnavailable);
        await _cluster.Client.Jobs("timers").CreateManyAsync(Enumerable.Range(0, 20).Select(i => Job($"{i}")));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        var failing = await ReadRouteAsync();

        _cluster.RespondWith(HttpStatusCode.OK);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        var working = await ReadRouteAsync();
        Assert.Equal((true, 503), ((bool)failing["held"]!, (int)failing["last_error"]!["status"]!));
        Assert.Equal((false, 20), ((bool)working["held"]!, (int)working["succeeded"]!));
        Assert.Equal(_cluster.Deliveries.Count - 20, (int)working["failed"]!);
    }

    private static JobSpec Job(string id) => new() { Id = id, Route = "hook", Delay = TimeSpan.Zero, Meta = "1" };

    private async Task<JsonNode> ReadRouteAsync()
    {
        var response = await _cluster.Client.SendAsync(new RestRequest(HttpMethod.Get, "/activity/default"));
        return JsonNode.Parse(response.Body)!["routes"]![0]!;
    }
}
