using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>The limits, order and warnings of lanes, through REST on the product's own node.</summary>
public sealed class LaneTests : IAsyncLifetime
{
    private const string Route = "/route/shop/tasks";
    private const string Jobs = ApiHost.Collection;
    private const string Lane = "/lane/shop/timeouts/k";
    private static readonly (string, string) KeepLimits = ("Time-Machine-Keep-Limits", "true");
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        await SendAsync("PUT", Route, """{"type":"pull","backoff_initial_ms":3600000,"backoff_max_ms":3600000}""");
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task An_operator_releases_a_backlog_without_creating_a_job()
    {
        await PutAsync("{k}a");
        await PutAsync("{k}b");
        await PutAsync("{k}c");

        var set = await SendAsync("PUT", Lane, """{"concurrency":2}""");
        var running = await PullAsync();
        var removed = await SendAsync("DELETE", Lane);

        Assert.Equal((2, true), ((int?)set["holder_count"], (bool?)set["fixed_limits"]));
        Assert.Equal(["{k}a", "{k}b"], running.Order());
        Assert.Equal((1, false), ((int?)removed["concurrency"], (bool?)removed["fixed_limits"]));
        Assert.Equal(removed.ToJsonString(), (await SendAsync("GET", Lane)).ToJsonString());
    }

    [Theory]
    [InlineData("k", """{"concurrency":65}""", "concurrency")]
    [InlineData("k", """{"concurrency":2,"gap_ms":1}""", "gap_ms")]
    [InlineData("k", """{"key":"k"}""", "key")]
    [InlineData("a%7Db", "{}", "key")]
    public async Task Bad_limits_are_refused_by_their_field(string key, string body, string field)
    {
        var answer = await _host.SendAsync("PUT", "/lane/shop/timeouts/" + key, body);

        Assert.Equal((400, field), (answer.Status, answer.Field));
    }

    [Theory]
    [InlineData("{}", false, 0, true)]
    [InlineData("{}", true, 3_000, false)]
    [InlineData("""{"gap_ms":0}""", true, 0, false)]
    public async Task A_job_that_names_no_limits_resets_them_with_a_warning_unless_it_keeps_them(
        string lane, bool keepsLimits, int gapMs, bool warns)
    {
        await PutAsync("{k}a", """{"gap_ms":3000}""");

        var answer = await PutAsync("{k}b", lane, keepsLimits ? [KeepLimits] : []);

        Assert.Equal(gapMs, (int?)(await SendAsync("GET", Lane))["gap_ms"]);
        Assert.Equal(warns, answer["warning"] is not null);
    }

    [Theory]
    [InlineData("", "JOB")]
    [InlineData("/batch", "[JOB]")]
    [InlineData("/gather", """[{"create":JOB}]""")]
    public async Task Each_way_of_creating_a_job_takes_the_header_and_returns_the_warning(string path, string form)
    {
        await PutAsync("{k}a", """{"gap_ms":3000}""");
        var body = form.Replace("JOB", """{"route":"tasks","delay_ms":0,"lane":{"key":"k"}}""");

        var kept = await SendAsync("POST", Jobs + path, body, KeepLimits);
        var reset = await SendAsync("POST", Jobs + path, body);
        var refused = await _host.SendAsync("POST", Jobs + path, body, ("Time-Machine-Keep-Limits", "yes"));

        Assert.DoesNotContain("warning", kept.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains("names no limits", reset.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal((400, "Time-Machine-Keep-Limits"), (refused.Status, refused.Field));
    }

    [Theory]
    [InlineData("{k}a", "null", "has left its lane")]
    [InlineData("{k}b", """{"concurrency":3}""", "has fixed limits")]
    [InlineData("a{k}b", "{}", "does not begin with its lane's key")]
    public async Task A_likely_mistake_is_accepted_with_a_warning(string id, string lane, string warning)
    {
        await SendAsync("PUT", Lane, """{"concurrency":2}""");
        Assert.Null((await PutAsync("{k}a"))["warning"]);

        var answer = await PutAsync(id, lane);

        Assert.Contains(warning, (string?)answer["warning"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_that_cannot_begin_says_why()
    {
        await PutAsync("{k}a");
        await PutAsync("{k}b");
        var parked = await SendAsync("POST", Jobs + "/{k}b/run");
        await CloseRouteAsync();

        var closed = await SendAsync("POST", Jobs + "/{k}a/run");

        Assert.Equal("The job waits for a place in its lane.", (string?)parked["warning"]);
        Assert.Matches(@"route is closed, so the job waits until \d{4}-.*Z\.$", (string?)closed["warning"]);
    }

    [Fact]
    public async Task A_bulk_run_says_that_it_has_skipped_a_lane()
    {
        await PutAsync("{k}a");

        var started = await SendAsync("POST", "/operation/shop", """{"action":"run","all":true}""");
        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        var ended = await SendAsync("GET", $"/operation/shop/{started["id"]}");
        Assert.Contains("jobs of lanes", (string?)ended["warning"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_batch_writes_each_lane_by_trigger_time_and_answers_by_position()
    {
        (string Id, int Time)[] jobs = [("{k}c", 3), ("{other}a", 9), ("{k}b", 2), ("{k}c", 1), ("{k}a", 1)];
        var lines = jobs.Select(static job =>
            $$"""{"id":"{{job.Id}}","route":"tasks","trigger_time":{{job.Time}},"lane":{} }""");

        var results = (await SendAsync("POST", Jobs + "/batch", $"[{string.Join(',', lines)}]"))["results"]!.AsArray();

        Assert.Equal([201, 201, 201, 409, 201], results.Select(static result => (int)result!["status"]!));
        var written = results.Where(static result => $"{result!["id"]}".StartsWith("{k}", StringComparison.Ordinal))
            .OrderBy(static result => (long)result!["version"]!);
        Assert.Equal(["{k}a", "{k}b", "{k}c"], written.Select(static result => (string)result!["id"]!));
    }

    [Fact]
    public async Task A_job_of_a_lane_is_found_by_its_id_alone()
    {
        await PutAsync("{k}march");
        await PutAsync("{other}march");
        await PutAsync("{k}not-march");
        await PutAsync("march", lane: "null");

        var found = (await SendAsync("GET", "/job/shop?lane_id=march"))["jobs"]!.AsArray();

        Assert.Equal(["{k}march", "{other}march"], found.Select(static job => (string)job!["id"]!).Order());
        Assert.Equal(2, (int?)(await SendAsync("GET", "/count/shop?lane_id=march"))["total"]);
    }

    [Fact]
    public async Task A_blocked_lane_is_listed_before_longer_ones_and_measured()
    {
        var later = Enumerable.Range(0, 9).Select(
            static i => $$"""{"id":"{long}{{i}}","route":"tasks","delay_ms":86400000,"lane":{} }""");
        await SendAsync("POST", Jobs + "/batch", $"[{string.Join(',', later)}]");
        await PutAsync("{k}a");
        var waiting = await PutAsync("{k}b");

        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(30));

        var lanes = (await SendAsync("GET", "/count/shop/lanes"))["lanes"]!.AsArray();
        Assert.Equal(
            [("k", (long?)waiting["trigger_time"]), ("long", null)],
            lanes.Select(static lane => ((string)lane!["key"]!, (long?)lane["waiting_since"])));
    }

    [Fact]
    public async Task A_backup_keeps_the_limits_of_lanes()
    {
        await using var target = await ApiHost.StartAsync();
        await SendAsync("PUT", "/lane/shop/timeouts/empty", """{"gap_ms":7}""");
        await PutAsync("{k}a", """{"concurrency":4}""");
        await PutAsync("{k}b", """{"concurrency":2}""");
        await SendAsync("DELETE", Jobs + "/{k}b");

        var page = await SendAsync("GET", "/backup");
        for (; page["cursor"] is { } cursor; page = await SendAsync("GET", $"/backup?cursor={cursor}"))
        {
            var restored = await target.SendAsync("POST", "/restore", $$"""{"data":"{{page["data"]}}","offset":99}""");
            Assert.Equal(200, restored.Status);
        }

        var empty = (await target.SendAsync("GET", "/lane/shop/timeouts/empty")).Json;
        Assert.Equal((7, true), ((int?)empty["gap_ms"], (bool?)empty["fixed_limits"]));
        Assert.Equal(2, (int?)(await target.SendAsync("GET", Lane)).Json["concurrency"]);
    }

    private async Task CloseRouteAsync()
    {
        var days = Enumerable.Range(-1, 3).Select(day => $"\"{_host.Clock.GetUtcNow().AddDays(day):yyyy-MM-dd}\"");
        var open = """{"days":["mon"],"from":"09:00","to":"17:00"}""";
        var hours = $$"""{"open":[{{open}}],"closed_dates":[{{string.Join(',', days)}}]}""";
        await SendAsync("PATCH", Route, $$"""{"hours":{{hours}} }""");
    }

    private Task<JsonNode> PutAsync(string id, string lane = "{}", params (string, string)[] headers) =>
        SendAsync("PUT", $"{Jobs}/{id}", $$"""{"route":"tasks","delay_ms":0,"lane":{{lane}} }""", headers);

    private async Task<List<string>> PullAsync()
    {
        await _host.Cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));
        var jobs = (await SendAsync("POST", Route + "/pull", """{"max":10}"""))["jobs"]!.AsArray();
        return [.. jobs.Select(static job => (string)job!["id"]!)];
    }

    private async Task<JsonNode> SendAsync(
        string method, string path, string? body = null, params (string, string)[] headers)
    {
        var answer = await _host.SendAsync(method, path, body, headers);
        Assert.True(answer.Status is >= 200 and <= 202, answer.Text);
        return answer.Json;
    }
}
