using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Notifications about dead jobs, from the client through REST to the product's own node.</summary>
public sealed class OnDeadTests : IAsyncLifetime
{
    private static readonly RouteSpec Route = new() { WebhookUrl = "https://shop.example/hook" };
    private TimeMachineTestServer _cluster = null!;

    private RoutesClient Routes => _cluster.Client.Routes();

    private JobsClient Jobs => _cluster.Client.Jobs("orders");

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        _cluster.RespondWith(HttpStatusCode.Gone);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Routes_that_name_each_other_send_one_notification_for_a_dead_job()
    {
        var id = new string('x', 256);
        await Routes.PutAsync("alerts", Route with { OnDead = "hook" });
        Assert.Null((await Routes.PutAsync("hook", Route with { OnDead = "alerts" })).Warning);

        await KillAsync(id);

        Assert.Equal(["hook", "alerts"], _cluster.Deliveries.Select(delivery => delivery.Route));
        var meta = JsonNode.Parse(_cluster.Deliveries[1].Meta)!;
        Assert.Equal((id, 410), ((string)meta["id"]!, (int)meta["last_status"]!));
        Assert.Equal(JobState.Dead, (await Jobs.GetAsync(_cluster.Deliveries[1].JobId))!.State);
    }

    [Fact]
    public async Task A_notification_for_a_missing_route_is_dead_and_can_be_redriven_when_the_route_exists()
    {
        Assert.Contains("on_dead", (await Routes.PutAsync("hook", Route with { OnDead = "alerts" })).Warning);
        await KillAsync("a");
        var notification = await Jobs.ListAsync().SingleAsync(job => job.Route == "alerts");
        Assert.Equal(JobState.Dead, notification.State);

        await Routes.PutAsync("alerts", Route);
        await Jobs.RedriveAsync(notification.Id);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(["a", notification.Id], _cluster.Deliveries.Select(delivery => delivery.JobId));
    }

    [Fact]
    public async Task A_patch_sets_keeps_and_removes_on_dead_and_a_put_without_it_removes_it()
    {
        await Routes.PutAsync("hook", Route);
        await KillAsync("a");
        using var http = new HttpClient();
        var url = new Uri($"{_cluster.Url}/route/{_cluster.Deliveries[0].Database}/hook");

        Assert.Equal("alerts", await PatchAsync("""{"on_dead":"alerts"}"""));
        Assert.Equal("alerts", await PatchAsync("""{"timeout_ms":5}"""));
        Assert.Null(await PatchAsync("""{"on_dead":null}"""));
        Assert.Equal("b", await PatchAsync("""{"on_dead":"b"}"""));
        await Routes.PutAsync("hook", Route);
        Assert.Null(await PatchAsync("""{"timeout_ms":5}"""));

        async Task<string?> PatchAsync(string json)
        {
            using var response = await http.PatchAsJsonAsync(url, JsonNode.Parse(json));
            response.EnsureSuccessStatusCode();
            return (string?)(await http.GetFromJsonAsync<JsonNode>(url))!["on_dead"];
        }
    }

    [Fact]
    public async Task A_route_cannot_name_itself_and_a_client_cannot_use_the_id_of_a_notification()
    {
        await Routes.PutAsync("hook", Route);

        var route = await Assert.ThrowsAnyAsync<TimeMachineException>(
            () => Routes.PutAsync("hook", Route with { OnDead = "hook" }));
        var job = await Assert.ThrowsAnyAsync<TimeMachineException>(() => KillAsync("{a}@dead-1"));

        Assert.Contains("another route", route.Message);
        Assert.Contains("notifications use these ids", job.Message);
    }

    private async Task KillAsync(string id)
    {
        await Jobs.CreateAsync(new JobSpec { Id = id, Route = "hook", Meta = "1", Delay = TimeSpan.Zero });
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
    }
}
