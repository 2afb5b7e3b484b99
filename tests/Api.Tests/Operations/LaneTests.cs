using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Core.Triggering;
using static System.StringComparison;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>The limits, order and warnings of lanes, through REST on the product's own node.</summary>
public sealed class LaneTests : IAsyncLifetime
{
    private const string Route = "/route/shop/tasks";
    private const string Jobs = ApiHost.Collection;
    private const string Lane = "/lane/shop/timeouts/k";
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
    [InlineData("""{"gap_ms":3000}""", """{"concurrency":1}""", 1, 3_000)]
    [InlineData("""{"gap_ms":3000}""", """{"gap_ms":0}""", 1, 0)]
    [InlineData("""{"gap_ms":3000}""", """{"concurrency":4,"gap_ms":0}""", 4, 0)]
    [InlineData("""{"concurrency":4}""", """{"gap_ms":0}""", 4, 0)]
    [InlineData("""{"concurrency":4}""", """{"concurrency":1}""", 1, 0)]
    [InlineData("""{"concurrency":4}""", """{"gap_ms":5}""", 1, 5)]
    [InlineData("""{"concurrency":4}""", "{}", 1, 0)]
    public async Task Setting_one_limit_keeps_the_other(string first, string next, int slots, int gapMs)
    {
        await SendAsync("PUT", Lane, first);

        await SendAsync("PUT", Lane, next);

        Assert.Equal((slots, gapMs), await LimitsAsync());
    }

    [Fact]
    public async Task Several_slots_cannot_be_set_without_naming_the_gap_of_the_lanes_jobs()
    {
        await PutAsync("{k}a", """{"gap_ms":3000}""");

        var refused = await _host.SendAsync("PUT", Lane, """{"concurrency":4}""");

        Assert.Equal((400, "concurrency"), (refused.Status, refused.Field));
        Assert.Contains("a gap of 3000 ms. To remove the gap, also set gap_ms to 0", refused.Text, Ordinal);
        Assert.Equal((1, 3_000), await LimitsAsync());
    }

    [Theory]
    [InlineData("""{"gap_ms":3000}""", "{}", 1, 3_000)]
    [InlineData("""{"gap_ms":3000}""", """{"concurrency":1}""", 1, 3_000)]
    [InlineData("""{"gap_ms":3000}""", """{"gap_ms":0}""", 1, 0)]
    [InlineData("""{"gap_ms":3000}""", """{"concurrency":4,"gap_ms":0}""", 4, 0)]
    [InlineData("""{"concurrency":4}""", "{}", 4, 0)]
    [InlineData("""{"concurrency":4}""", """{"gap_ms":0}""", 4, 0)]
    [InlineData("""{"concurrency":4}""", """{"concurrency":1}""", 1, 0)]
    [InlineData("""{"concurrency":4}""", """{"gap_ms":5}""", 1, 5)]
    public async Task A_job_changes_only_the_limits_that_it_names(string first, string next, int slots, int gapMs)
    {
        await PutAsync("{k}a", first);

        var answer = await PutAsync("{k}b", next);

        Assert.Equal((slots, gapMs), await LimitsAsync());
        Assert.Null(answer["warning"]);
    }

    [Theory]
    [InlineData("POST", "", "JOB")]
    [InlineData("PUT", "/{k}b", "JOB")]
    [InlineData("PUT", "/{k}b?debounce=true", "JOB")]
    [InlineData("POST", "/batch", "[JOB]")]
    [InlineData("POST", "/gather", """[{"create":JOB}]""")]
    public async Task Each_way_of_writing_a_job_keeps_the_gap(string method, string path, string form)
    {
        await PutAsync("{k}a", """{"gap_ms":3000}""");

        var refused = await _host.SendAsync(method, Jobs + path, form.Replace("JOB", JobWith("concurrency", 4)));
        await SendAsync(method, Jobs + path, form.Replace("JOB", JobWith("concurrency", 1)));

        Assert.Contains("lane.concurrency must be 1 while the lane has a gap of 3000 ms", refused.Text, Ordinal);
        Assert.Equal((1, 3_000), await LimitsAsync());
        Assert.Equal(1, (int?)(await SendAsync("GET", Lane))["waiting_count"]);
    }

    [Theory]
    [InlineData("/batch", "JOB")]
    [InlineData("/gather", """{"create":JOB}""")]
    public async Task A_job_keeps_the_gap_that_an_earlier_job_of_its_request_has_set(string path, string form)
    {
        string[] jobs = [JobWith("gap_ms", 3_000), JobWith("concurrency", 1), JobWith("concurrency", 2)];
        var calls = jobs.Select(job => form.Replace("JOB", job));

        await _host.SendAsync("POST", Jobs + path, $"[{string.Join(',', calls)}]");

        Assert.Equal((1, 3_000), await LimitsAsync());
        Assert.Equal(1, (int?)(await SendAsync("GET", Lane))["waiting_count"]);
    }

    [Theory]
    [InlineData("{k}a", 1, 1, 3_000)]
    [InlineData("{k}a", 4, 1, 3_000)]
    [InlineData("{k}new", 4, 4, 0)]
    public async Task A_job_relies_on_the_removal_of_a_gap_only_if_that_job_is_accepted(
        string removerId, int slots, int expectedSlots, int expectedGapMs)
    {
        await PutAsync("{k}a", """{"gap_ms":3000}""");
        var remover = JobWith("gap_ms", 0).Insert(1, $"\"id\":\"{removerId}\",");

        await _host.SendAsync("POST", Jobs + "/batch", $"[{remover},{JobWith("concurrency", slots)}]");

        Assert.Equal((expectedSlots, expectedGapMs), await LimitsAsync());
    }

    [Theory]
    [InlineData("POST", "", 1)]
    [InlineData("POST", "", 4)]
    [InlineData("PUT", "/{k}a", 1)]
    [InlineData("PUT", "/{k}a", 4)]
    public async Task A_repeat_succeeds_after_the_lane_has_got_a_gap(string method, string path, int slots)
    {
        var first = await SendAsync(method, Jobs + path, JobWith("concurrency", slots), ("Idempotency-Key", "once"));
        await PutAsync("{k}b", """{"gap_ms":3000}""");

        var again = await SendAsync(method, Jobs + path, JobWith("concurrency", slots), ("Idempotency-Key", "once"));

        Assert.Equal((long?)first["version"], (long?)again["version"]);
        Assert.Equal((1, 3_000), await LimitsAsync());
    }

    [Fact]
    public async Task A_schedule_must_name_the_limit_that_its_jobs_would_drop()
    {
        const string Path = "/schedule/shop/timeouts/k";
        await PutAsync("{k}a", """{"gap_ms":3000}""");

        var refused = await _host.SendAsync("PUT", Path, """{"route":"tasks","meta":1,"cron":"@yearly","lane":{}}""");
        await SendAsync("PUT", Path, """{"route":"tasks","meta":1,"cron":"@yearly","lane":{"gap_ms":5000}}""");
        var refusedPatch = await _host.SendAsync("PATCH", Path, """{"lane":{"concurrency":1}}""");
        await SendAsync("POST", Path + "/run");

        Assert.Equal(("lane.gap_ms", "lane.gap_ms"), (refused.Field, refusedPatch.Field));
        Assert.Equal((1, 5_000), await LimitsAsync());
        await SendAsync("PATCH", Path, """{"lane":{}}""");
    }

    [Fact]
    public async Task A_job_shows_that_the_recipient_has_told_its_lane_to_wait()
    {
        const long HourMs = 3_600_000;
        const string Job = """{"route":"hook","delay_ms":0,"lane":{}}""";
        await SendAsync("PUT", Jobs + "/{k}refused", Job);
        await SendAsync("PUT", Jobs + "/{k}next", Job);
        var refusedAt = _host.Cluster.Attempt(AttemptResult.Refused(AttemptVerdict.HoldRoute, 429, 1, HourMs));
        await SendAsync("DELETE", Jobs + "/{k}refused");
        await SendAsync("PUT", Jobs + "/{other}a", Job);

        var waiting = await SendAsync("GET", Jobs + "/{k}next");
        var other = await SendAsync("GET", Jobs + "/{other}a");
        var cancelled = await SendAsync("GET", Jobs + "/{k}refused");
        await SendAsync("POST", "/route/shop/hook/pause");
        await SendAsync("POST", "/route/shop/hook/resume");

        Assert.Equal(refusedAt + HourMs, (long?)waiting["lane_waits_until"]);
        Assert.Null(other["lane_waits_until"]);
        Assert.Null(cancelled["lane_waits_until"]);
        Assert.Null((await SendAsync("GET", Jobs + "/{k}next"))["lane_waits_until"]);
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

        Assert.Contains(warning, (string?)answer["warning"], Ordinal);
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
        Assert.Contains("jobs of lanes", (string?)ended["warning"], Ordinal);
    }

    [Fact]
    public async Task A_batch_writes_each_lane_by_trigger_time_and_answers_by_position()
    {
        (string Id, int Time)[] jobs = [("{k}c", 3), ("{other}a", 9), ("{k}b", 2), ("{k}c", 1), ("{k}a", 1)];
        var lines = jobs.Select(static job =>
            $$"""{"id":"{{job.Id}}","route":"tasks","trigger_time":{{job.Time}},"lane":{} }""");

        var results = (await SendAsync("POST", Jobs + "/batch", $"[{string.Join(',', lines)}]"))["results"]!.AsArray();

        Assert.Equal([201, 201, 201, 409, 201], results.Select(static result => (int)result!["status"]!));
        var written = results.Where(static result => $"{result!["id"]}".StartsWith("{k}", Ordinal))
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
    public async Task The_pages_of_lanes_have_each_one_with_waiting_jobs_or_fixed_limits_once()
    {
        string[] busy = ["a", "b", "c", "d", "e"];
        foreach (var key in busy)
        {
            await PutAsync($"{{{key}}}first");
            await PutAsync($"{{{key}}}second");
        }

        await PutAsync("{alone}first");
        await SendAsync("PUT", "/lane/shop/timeouts/fixed", """{"gap_ms":7}""");
        await SendAsync("PUT", "/lane/bank/timeouts/other", """{"gap_ms":7}""");

        var lanes = new List<(string?, string?)>();
        for (var query = "?limit=2"; query is not null;)
        {
            var page = await SendAsync("GET", "/lane/shop" + query);
            lanes.AddRange(page["lanes"]!.AsArray().Select(
                static lane => ((string?)lane!["key"], (string?)lane["blocker"]?["id"])));
            query = page["cursor"] is { } cursor ? $"?limit=2&cursor={cursor}" : null;
        }

        Assert.Equal([.. busy.Select(static key => (key, $"{{{key}}}first")), ("fixed", null)], lanes.Order());
        Assert.Equal(400, (await _host.SendAsync("GET", "/lane/shop?cursor=wrong")).Status);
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
            var body = $$"""{"data":"{{page["data"]}}","offset":99,"new_cluster":true}""";
            var restored = await target.SendAsync("POST", "/restore", body);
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

    private static string JobWith(string limit, int value) =>
        $$"""{"route":"tasks","delay_ms":0,"lane":{"key":"k","{{limit}}":{{value}} } }""";

    private async Task<(int?, int?)> LimitsAsync()
    {
        var lane = await SendAsync("GET", Lane);
        return ((int?)lane["concurrency"], (int?)lane["gap_ms"]);
    }

    private Task<JsonNode> PutAsync(string id, string lane = "{}") =>
        SendAsync("PUT", $"{Jobs}/{id}", $$"""{"route":"tasks","delay_ms":0,"lane":{{lane}} }""");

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
