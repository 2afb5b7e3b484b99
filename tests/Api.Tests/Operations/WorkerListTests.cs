using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>The list of workers, through REST on the product's own node.</summary>
public sealed class WorkerListTests : IAsyncLifetime
{
    private const string Version = "Time-Machine-Worker-Version";
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        foreach (var route in (string[])["shop/mail", "shop/fax", "other/mail"])
        {
            await SendAsync("PUT", $"/route/{route}", """{"type":"pull","lease_ms":600000,"timeout_ms":600000}""");
        }
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_worker_is_listed_with_its_version_routes_running_jobs_and_last_contact()
    {
        (string, string)[] headers = [(Version, "2.4.1+abc"), ("User-Agent", "client/1")];
        await BeginJobAsync("other", "web-1");
        await PullAsync("shop/fax", "web-1", headers);
        await BeginJobAsync("shop", "web-1", headers);
        var contactAt = _host.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        await AdvanceAsync(2);

        var list = await SendAsync("GET", "/activity/shop/workers");

        var expected = JsonNode.Parse($$"""
            {"now":{{contactAt + 2_000}},"complete":true,"workers":[
             {"name":"web-1","version":"2.4.1+abc","client":"client/1","connected":true,"last_contact_at":{{contactAt}},
              "running":1,"routes":[{"id":"fax","running":0},{"id":"mail","running":1}]}]}
            """);
        Assert.True(JsonNode.DeepEquals(expected, list), list.ToJsonString());
    }

    [Fact]
    public async Task A_busy_worker_stays_busy_through_its_extends_until_it_pulls()
    {
        var lease = await BeginJobAsync("shop", "web-1");
        await PullAsync("shop/fax", "web-2");
        var watch = """{"routes":["mail","fax"],"worker":"web-1"}""";

        await SendAsync("POST", "/watch/shop", watch, ("Time-Machine-Worker-Busy", "true"));
        await SendAsync("POST", "/route/shop/mail/extend", $$"""{"leases":["{{lease}}"],"worker":"web-1"}""");
        await PullAsync("shop/fax", "web-1");

        var workers = await ListAsync();
        var routes = (await SendAsync("GET", "/activity/shop"))["routes"]!.AsArray();
        Assert.Equal([true, null], workers.Select(worker => (bool?)worker!["busy"]));
        Assert.Equal([null, true], workers[0]!["routes"]!.AsArray().Select(route => (bool?)route!["busy"]));
        var busy = Assert.Single(routes, route => route!["busy_workers"] is not null)!;
        Assert.Equal(("mail", """["web-1"]"""), ((string?)busy["id"], busy["busy_workers"]!.ToJsonString()));
    }

    [Fact]
    public async Task A_settled_job_no_longer_counts()
    {
        var lease = await BeginJobAsync("shop", "web-1");

        await SendAsync("POST", "/route/shop/mail/settle", $$"""{"jobs":[{"lease":"{{lease}}","outcome":"done"}]}""");

        Assert.Equal(0, (int)Assert.Single(await ListAsync())!["running"]!);
    }

    [Fact]
    public async Task A_worker_that_has_stopped_follows_the_others_and_is_forgotten_after_an_hour()
    {
        await PullAsync("shop/mail", "a");
        await AdvanceAsync(30);
        await PullAsync("shop/mail", "b");

        var soon = await ListAsync();
        await AdvanceAsync(3_570);
        var later = await ListAsync();

        Assert.Equal(["b true", "a false"], soon.Select(worker => $"{worker!["name"]} {worker["connected"]}"));
        Assert.Equal("b", (string?)Assert.Single(later)!["name"]);
    }

    [Fact]
    public async Task A_deployment_under_the_same_name_replaces_the_version_and_the_routes()
    {
        await PullAsync("shop/mail", "web-1", (Version, "1"));
        await AdvanceAsync(60);

        await PullAsync("shop/fax", "web-1", (Version, "2"));

        var worker = Assert.Single(await ListAsync())!;
        Assert.Equal("2", (string?)worker["version"]);
        Assert.Equal("fax", (string?)Assert.Single(worker["routes"]!.AsArray())!["id"]);
    }

    [Fact]
    public async Task A_long_name_is_listed_once_as_its_job_shows_it()
    {
        await BeginJobAsync("shop", new string('€', 100));

        var worker = Assert.Single(await ListAsync())!;

        var job = await SendAsync("GET", "/job/shop/c/a");
        Assert.Equal(((string?)job["worker"], 1), ((string?)worker["name"], (int)worker["running"]!));
    }

    [Fact]
    public async Task The_workers_of_a_deleted_route_are_not_listed()
    {
        await PullAsync("shop/mail", "a");

        await SendAsync("DELETE", "/route/shop/mail");
        await AdvanceAsync(10);

        Assert.Empty(await ListAsync());
    }

    [Fact]
    public async Task A_version_that_is_too_long_gets_a_warning_and_a_long_user_agent_is_cut()
    {
        var text = new string('1', 129);

        var pulled = await PullAsync("shop/mail", "a", (Version, text), ("User-Agent", text));

        var worker = Assert.Single(await ListAsync())!;
        Assert.Contains(Version, (string?)pulled["warning"], StringComparison.Ordinal);
        Assert.Equal((null, text[..128]), ((string?)worker["version"], (string?)worker["client"]));
    }

    [Fact]
    public async Task The_grain_refuses_a_version_that_is_not_printable()
    {
        var pull = new PullSpec { WorkerVersion = "1\n" };

        var reply = await _host.Cluster.Grains.Workers("shop")
            .PullAsync("mail", pull, TestContext.Current.CancellationToken);

        Assert.Equal(ErrorCodes.InvalidRequest, reply.Error?.Code);
    }

    private Task AdvanceAsync(int seconds) => _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(seconds));

    private async Task<JsonArray> ListAsync() =>
        (await SendAsync("GET", "/activity/shop/workers"))["workers"]!.AsArray();

    private Task<JsonNode> PullAsync(string route, string worker, params (string, string)[] headers) =>
        SendAsync("POST", $"/route/{route}/pull", $$"""{"worker":"{{worker}}"}""", headers);

    private async Task<string> BeginJobAsync(string database, string worker, params (string, string)[] headers)
    {
        await SendAsync("PUT", $"/job/{database}/c/a", """{"route":"mail","delay_ms":1000,"meta":1}""");
        await AdvanceAsync(1);
        var lease = $"{(await PullAsync($"{database}/mail", worker))["jobs"]![0]!["lease"]}";
        var extend = $$"""{"leases":["{{lease}}"],"worker":"{{worker}}"}""";
        await SendAsync("POST", $"/route/{database}/mail/extend", extend, headers);
        return lease;
    }

    private async Task<JsonNode> SendAsync(
        string method, string path, string? body = null, params (string, string)[] headers)
    {
        var answer = await _host.SendAsync(method, path, body, headers);
        Assert.True(answer.Status is 200 or 201, answer.Text);
        return answer.Json;
    }
}
