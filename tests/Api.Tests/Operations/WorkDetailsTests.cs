using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Protocol 2 of workers, through REST on the product's own node.</summary>
public sealed class WorkDetailsTests : IAsyncLifetime
{
    private const string Route = "/route/shop/tasks";
    private const string Job = ApiHost.Collection + "/a";
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        await SendAsync("PUT", Route, """{"type":"pull","attempts_max":3,"backoff_initial_ms":1,"backoff_max_ms":1}""");
        await SendAsync("PUT", Job, """{"route":"tasks","delay_ms":1000,"meta":7,"tags":{"shop":"north"}}""");
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_running_job_shows_its_worker_and_its_newest_progress()
    {
        var pulled = await NextAsync();

        await ReportProgressAsync(pulled, sequence: 2, """{"done":40}""");
        await ReportProgressAsync(pulled, sequence: 1, """{"done":20}""");

        var job = await SendAsync("GET", Job);
        Assert.Equal("north", (string?)pulled["tags"]!["shop"]);
        Assert.Equal(("one", 40), ((string?)job["worker"], (int)job["progress"]!["done"]!));
    }

    [Fact]
    public async Task A_running_job_shows_when_its_attempt_began()
    {
        await NextAsync();
        var second = await NextAsync();
        var startedAt = _host.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        var read = await SendAsync("GET", Job);
        var listed = (await SendAsync("GET", ApiHost.Collection))["jobs"]![0]!;
        var found = (await SendAsync("GET", "/job/shop"))["jobs"]![0]!;
        await SettleAsync(second, "done");

        Assert.All([read, listed, found], job => Assert.Equal(startedAt, (long?)job["started_at"]));
        Assert.Null((await SendAsync("GET", Job))["started_at"]);
    }

    [Theory]
    [InlineData(Job)]
    [InlineData(ApiHost.Collection)]
    [InlineData("/job/shop")]
    public async Task A_response_is_the_same_for_tm_as_for_any_other_client(string path)
    {
        await NextAsync();

        var answer = await _host.SendAsync("GET", path, null, ("User-Agent", "time-machine-tm/0.5.0"));

        Assert.Contains("started_at", answer.Text, StringComparison.Ordinal);
        Assert.Equal((await _host.SendAsync("GET", path)).Text, answer.Text);
    }

    [Fact]
    public async Task A_lapse_names_the_worker_and_passes_its_progress_on()
    {
        await ReportProgressAsync(await NextAsync(), sequence: 1, "\"page 7\"");

        var second = await NextAsync();
        var third = await NextAsync();

        var attempt = (await SendAsync("GET", Job))["attempts"]![0]!;
        Assert.Equal(("lease_expired", "one"), ((string?)attempt["error"], (string?)attempt["worker"]));
        Assert.Equal(("page 7", 1), ((string?)second["progress"], (int?)second["lapses"]));
        Assert.Equal(("page 7", 2), ((string?)third["progress"], (int?)third["lapses"]));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(1_000)]
    public async Task A_job_is_suspect_after_two_lapses_whatever_its_attempts(int attemptsMax)
    {
        await SendAsync("PATCH", Route, $$"""{"attempts_max":{{attemptsMax}}}""");

        for (var lapse = 0; lapse < 2; lapse++)
        {
            Assert.Null((await NextAsync())["suspect"]);
        }

        Assert.True((bool?)(await NextAsync())["suspect"]);
    }

    [Fact]
    public async Task A_redrive_keeps_the_progress_and_a_move_drops_it()
    {
        await SettleAsync(await NextAsync(), "dead", ""","progress":[1]""");

        await SendAsync("POST", Job + "/redrive", "{}");
        var redriven = await SendAsync("GET", Job);
        var condition = ("If-Match", $"\"{redriven["version"]}\"");
        var moved = await _host.SendAsync("POST", Job + "/move", """{"delay_ms":1000}""", condition);

        Assert.Equal(200, moved.Status);
        Assert.Equal("[1]", redriven["progress"]!.ToJsonString());
        Assert.Null((await NextAsync())["progress"]);
    }

    [Fact]
    public async Task Each_attempt_keeps_its_worker_and_type_and_the_newest_keeps_its_stack()
    {
        await SettleAsync(await NextAsync(), "retry", ""","error_type":"First","error_stack":"at one" """);
        var stack = new string('\u20ac', 1_000);

        await SettleAsync(await NextAsync(), "retry", $""","error_type":"Second","error_stack":"{stack}" """);

        var attempts = (await SendAsync("GET", Job))["attempts"]!.AsArray();
        Assert.Equal(["one First ", $"one Second {stack[..682]}"], attempts.Select(Describe));

        static string Describe(JsonNode? one) => $"{one!["worker"]} {one["error_type"]} {one["error_stack"]}";
    }

    [Fact]
    public async Task A_postponement_uses_up_neither_the_attempts_nor_the_time_for_retries()
    {
        await SendAsync("PATCH", Route, """{"attempts_max":1,"retry_for_ms":1000}""");

        for (var count = 0; count < 5; count++)
        {
            Assert.Equal("settled retrying", await SettleAsync(await NextAsync(), "postpone", ""","delay_ms":0"""));
            Assert.Empty(await PullAsync());
        }

        Assert.Equal("settled delivered", await SettleAsync(await NextAsync(), "done"));
    }

    [Theory]
    [InlineData("postpone", "settled dead")]
    [InlineData("decline", "settled scheduled")]
    public async Task An_at_most_once_job_returns_only_if_it_has_not_begun(string outcome, string result)
    {
        await SendAsync("PATCH", Route, """{"mode":"at_most_once"}""");

        Assert.Equal(result, await SettleAsync(await NextAsync(), outcome));
    }

    [Fact]
    public async Task A_declined_job_waits_ever_longer_and_uses_no_attempt()
    {
        var waitsMs = new List<long>();

        for (var count = 0; count < 6; count++)
        {
            await SettleAsync(await NextAsync(), "decline", ""","error":"no handler" """);
            var job = await SendAsync("GET", Job);
            var tried = Assert.Single(job["attempts"]!.AsArray())!;
            Assert.Equal(("declined", 0), ((string?)tried["error"], (int)job["attempt_count"]!));
            waitsMs.Add((long)job["next_attempt_at"]! - (long)tried["at"]!);
        }

        Assert.Equal([1, 15, 30, 45, 60, 60], waitsMs.Select(static waitMs => waitMs / 1_000));
        Assert.Equal(1, (int)(await NextAsync())["attempt"]!);
    }

    [Fact]
    public async Task A_job_that_no_worker_knows_ends_with_its_time_for_retries()
    {
        await SendAsync("PATCH", Route, """{"retry_for_ms":30000}""");
        await SettleAsync(await NextAsync(), "decline");

        Assert.Equal("settled dead", await SettleAsync(await NextAsync(), "decline"));
    }

    [Fact]
    public async Task A_postponed_job_expires_on_time()
    {
        await SendAsync("PUT", Job, """{"route":"tasks","delay_ms":1000,"meta":7,"expire_after_ms":90000}""");
        await SettleAsync(await NextAsync(), "postpone", ""","delay_ms":86400000""");

        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(40));

        Assert.Equal("expired", (string?)(await SendAsync("GET", Job))["state"]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task An_abandoned_handler_that_still_finishes_delivers_its_job(int declineCount)
    {
        var pulled = await NextAsync();
        await SettleAsync(pulled, "retry", ""","delay_ms":60000""");
        for (var count = 0; count < declineCount; count++)
        {
            await SettleAsync(await NextAsync(), "decline");
        }

        Assert.Equal("settled delivered", await SettleAsync(pulled, "done"));
        Assert.Equal("settled delivered", await SettleAsync(pulled, "done"));
        Assert.Equal("lost", await SettleAsync(pulled, "retry"));
    }

    [Fact]
    public async Task A_progress_above_its_limit_is_refused()
    {
        var lease = (await NextAsync())["lease"];
        var body = $$"""{"jobs":[{"lease":"{{lease}}","outcome":"retry","progress":"{{new string('x', 1_023)}}"}]}""";

        var answer = await _host.SendAsync("POST", Route + "/settle", body);

        Assert.Equal((400, "progress"), (answer.Status, answer.Field));
    }

    private async Task<JsonNode> SendAsync(string method, string path, string? body = null)
    {
        var answer = await _host.SendAsync(method, path, body);
        Assert.True(answer.Status is 200 or 201, answer.Text);
        return answer.Json;
    }

    private async Task<JsonArray> PullAsync()
    {
        var response = await SendAsync("POST", Route + "/pull", "{}");
        Assert.Equal(2, (int?)response["protocol"]);
        return response["jobs"]!.AsArray();
    }

    /// <summary>Waits until the job is due, or until an earlier lease has lapsed and its backoff is over.</summary>
    private async Task<JsonNode> NextAsync()
    {
        await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(60));
        await _host.Cluster.AdvanceAsync(TimeSpan.FromMilliseconds(2));
        return Assert.Single(await PullAsync())!;
    }

    private async Task ReportProgressAsync(JsonNode job, int sequence, string value)
    {
        var progress = $$"""{"lease":"{{job["lease"]}}","sequence":{{sequence}},"value":{{value}} }""";
        var body = $$"""{"leases":["{{job["lease"]}}"],"worker":"one","progress":[{{progress}}]}""";
        Assert.Equal("held", (string?)(await SendAsync("POST", Route + "/extend", body))["results"]![0]!["status"]);
    }

    private async Task<string> SettleAsync(JsonNode job, string outcome, string more = "")
    {
        var body = $$"""{"worker":"one","jobs":[{"lease":"{{job["lease"]}}","outcome":"{{outcome}}"{{more}} }]}""";
        var result = (await SendAsync("POST", Route + "/settle", body))["results"]![0]!;
        return $"{result["status"]} {result["state"]}".Trim();
    }
}
