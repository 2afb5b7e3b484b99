using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Lanes and debounce, through REST on the product's own node.</summary>
public sealed class FlowTests : IAsyncLifetime
{
    private const string Route = "/route/shop/tasks";
    private const string Jobs = ApiHost.Collection;
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        await SendAsync("PUT", Route, """{"type":"pull","backoff_initial_ms":600000,"backoff_max_ms":600000}""");
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_long_lane_runs_one_job_at_a_time_in_the_order_of_trigger_times()
    {
        await EnterAsync(Enumerable.Range(0, 40).Reverse());

        for (var i = 0; i < 40; i++)
        {
            var job = Assert.Single(await PullAsync())!;
            Assert.Equal($"{{k}}{i}", (string?)job["id"]);
            await SettleAsync(job, "done");
        }
    }

    [Fact]
    public async Task An_operator_finds_the_job_that_blocks_a_lane_and_gives_it_up()
    {
        await EnterAsync([0, 1, 2]);
        await SettleAsync(Assert.Single(await PullAsync())!, "retry");

        var waiting = await SendAsync("GET", Jobs + "/{k}2");
        var lane = Assert.Single((await SendAsync("GET", "/count/shop/lanes"))["lanes"]!.AsArray())!;
        var freed = await SendAsync("POST", $"{Jobs}/{lane["blocker"]!["id"]}/give-up");

        Assert.Equal(("{k}0", true), ((string?)waiting["blocked_by"], (bool?)waiting["waits_in_lane"]));
        Assert.Equal(("k", 2), ((string?)lane["key"], (int?)lane["waiting_count"]));
        Assert.Equal("dead", (string?)freed["state"]);
        Assert.Equal("{k}1", (string?)Assert.Single(await PullAsync())!["id"]);
    }

    [Fact]
    public async Task Searches_and_bulk_operations_find_parked_jobs()
    {
        await EnterAsync(Enumerable.Range(0, 600));

        var found = await SendAsync("GET", "/job/shop?state=scheduled&limit=5");
        await SendAsync("POST", "/operation/shop", """{"action":"cancel","filter":{"route":"tasks"}}""");
        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(10));

        Assert.Equal(5, found["jobs"]!.AsArray().Count);
        Assert.Equal(600, (int?)(await SendAsync("GET", "/count/shop"))["states"]!["cancelled"]);
        Assert.Empty((await SendAsync("GET", "/count/shop/lanes"))["lanes"]!.AsArray());
    }

    [Theory]
    [InlineData("""{"action":"move","by_ms":5,"all":true}""")]
    [InlineData("""{"action":"run","all":true}""")]
    public async Task A_bulk_operation_keeps_the_order_of_a_lane(string operation)
    {
        string[] ids = ["{k}january", "{k}february", "{k}march", "{k}april"];
        foreach (var id in ids)
        {
            await SendAsync("PUT", $"{Jobs}/{id}", """{"route":"tasks","trigger_time":1,"lane":{}}""");
        }

        await SendAsync("POST", "/operation/shop", operation);
        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(10));

        foreach (var id in ids)
        {
            var job = Assert.Single(await PullAsync())!;
            Assert.Equal(id, (string?)job["id"]);
            await SettleAsync(job, "done");
        }
    }

    [Fact]
    public async Task The_jobs_of_a_lane_wait_only_once_for_their_deleted_route()
    {
        await EnterAsync(Enumerable.Range(0, 100));

        await SendAsync("DELETE", Route + "?force=true");
        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(100, (int?)(await SendAsync("GET", "/count/shop"))["states"]!["dead"]);
    }

    [Fact]
    public async Task A_job_without_an_id_gets_one_with_its_key_and_can_be_sent_back()
    {
        var created = await SendAsync("POST", Jobs, """{"route":"tasks","delay_ms":9,"lane":{"key":"a b"}}""");
        var path = $"{Jobs}/{Uri.EscapeDataString((string)created["id"]!)}";

        await SendAsync("PUT", path, (await SendAsync("GET", path)).ToJsonString());

        Assert.StartsWith("{a b}", (string?)created["id"], StringComparison.Ordinal);
        var lane = (await SendAsync("GET", path))["lane"]!;
        Assert.Equal("""{"key":"a b","concurrency":1,"gap_ms":0}""", lane.ToJsonString());
    }

    [Theory]
    [InlineData("", "{}", "lane.key")]
    [InlineData("", """{"key":""}""", "lane.key")]
    [InlineData("", """{"key":"a}b"}""", "lane.key")]
    [InlineData("", """{"key":7}""", "lane.key")]
    [InlineData("plain", """{"key":"k"}""", "id")]
    [InlineData("{}a", "{}", "id")]
    [InlineData("{k}a", """{"key":"other"}""", "lane.key")]
    [InlineData("{k}a", """{"concurrency":0}""", "lane.concurrency")]
    [InlineData("{k}a", """{"concurrency":4294967297}""", "lane.concurrency")]
    [InlineData("{k}a", """{"gap_ms":-1}""", "lane.gap_ms")]
    [InlineData("{k}a", """{"concurrency":2,"gap_ms":1}""", "lane.gap_ms")]
    [InlineData("{k}a", """{"limit":2}""", "lane.limit")]
    [InlineData("{k}a", "true", "lane")]
    public async Task A_bad_lane_is_refused_by_its_field(string id, string lane, string field)
    {
        var named = id.Length == 0 ? "null" : $"\"{id}\"";
        var body = $$"""{"id":{{named}},"route":"tasks","delay_ms":0,"lane":{{lane}} }""";

        var answer = await _host.SendAsync("POST", Jobs, body);

        Assert.Equal((400, field), (answer.Status, answer.Field));
        Assert.Equal(0, (int?)(await SendAsync("GET", "/count/shop"))["total"]);
    }

    [Theory]
    [InlineData("wait_max_ms=1", "wait_max_ms")]
    [InlineData("debounce=true&wait_max_ms=-1", "wait_max_ms")]
    [InlineData("debounce=yes", "debounce")]
    [InlineData("debounce=true&if_waiting=true", "if_waiting")]
    public async Task A_bad_debounce_is_refused_by_its_field(string query, string field)
    {
        var answer = await _host.SendAsync("PUT", $"{Jobs}/a?{query}", """{"route":"tasks","delay_ms":0}""");

        Assert.Equal((400, field), (answer.Status, answer.Field));
    }

    [Fact]
    public async Task A_handler_schedules_its_own_id_again()
    {
        await DebounceAsync(meta: 1);
        var first = Assert.Single(await PullAsync())!;

        var accepted = await DebounceAsync(meta: 2);
        var running = await _host.SendAsync("GET", Jobs + "/a");
        Assert.Empty(await PullAsync());
        await SettleAsync(first, "done");
        await SettleAsync(first, "done");

        Assert.Equal($"\"{accepted.Version}\"", running.ETag);
        Assert.Equal(accepted.Version, (long?)running.Json["successor"]!["version"]);
        Assert.Equal(2, (int?)Assert.Single(await PullAsync())!["meta"]);
    }

    [Fact]
    public async Task A_handler_that_schedules_its_own_id_for_tomorrow_continues_after_a_postponement()
    {
        Assert.Null((await DebounceAsync(meta: 1)).Json["successor"]);
        var today = Assert.Single(await PullAsync())!;
        var body = """{"route":"tasks","delay_ms":86400000,"meta":2,"tags":{"customer":"7"}}""";

        var tomorrow = await SendAsync("PUT", Jobs + "/a?debounce=true", body);
        await SettleAsync(today, "postpone");
        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal((long?)tomorrow["version"], (long?)tomorrow["successor"]!["version"]);
        Assert.Single((await SendAsync("GET", "/job/shop?tags=customer=7"))["jobs"]!.AsArray());
        Assert.Equal(1, (int?)Assert.Single(await PullAsync())!["meta"]);
    }

    [Fact]
    public async Task A_debounced_job_shows_the_failure_that_it_waits_for()
    {
        await DebounceAsync(meta: 1);
        await SettleAsync(Assert.Single(await PullAsync())!, "retry");

        await DebounceAsync(meta: 2);

        var attempt = Assert.Single((await SendAsync("GET", Jobs + "/a"))["attempts"]!.AsArray())!;
        Assert.Equal((0, "worker"), ((int?)attempt["n"], (string?)attempt["error"]));
    }

    [Fact]
    public async Task Many_writers_with_idempotency_keys_are_never_refused()
    {
        for (var round = 0; round < 10; round++)
        {
            await Task.WhenAll(Enumerable.Range(round * 30, 30).Select(DebounceAsync));
        }

        await DebounceAsync(meta: 1_000);

        Assert.Equal(1_000, (int?)Assert.Single(await PullAsync())!["meta"]);
    }

    private async Task<ApiAnswer> DebounceAsync(int meta)
    {
        var body = $$"""{"route":"tasks","delay_ms":10,"meta":{{meta}} }""";
        var answer = await _host.SendAsync("PUT", Jobs + "/a?debounce=true", body, ("Idempotency-Key", $"{meta}"));
        Assert.True(answer.Status is 200 or 201, answer.Text);
        return answer;
    }

    private async Task EnterAsync(IEnumerable<int> numbers)
    {
        var jobs = numbers.Select(
            static i => $$"""{"id":"{k}{{i}}","route":"tasks","trigger_time":{{i + 1}},"lane":{} }""");
        await SendAsync("POST", Jobs + "/batch", $"[{string.Join(',', jobs)}]");
    }

    private async Task<JsonArray> PullAsync()
    {
        await _host.Cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));
        return (await SendAsync("POST", Route + "/pull", """{"max":10}"""))["jobs"]!.AsArray();
    }

    private async Task SettleAsync(JsonNode job, string outcome)
    {
        var body = $$"""{"jobs":[{"lease":"{{job["lease"]}}","outcome":"{{outcome}}"}]}""";
        var settled = await SendAsync("POST", Route + "/settle", body);
        Assert.Equal("settled", (string?)settled["results"]![0]!["status"]);
    }

    private async Task<JsonNode> SendAsync(string method, string path, string? body = null)
    {
        var answer = await _host.SendAsync(method, path, body);
        Assert.True(answer.Status is >= 200 and <= 202, answer.Text);
        return answer.Json;
    }
}
