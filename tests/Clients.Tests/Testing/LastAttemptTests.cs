using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>The last attempt of a job and the run times of a route, on the product's own node.</summary>
public sealed class LastAttemptTests : IAsyncLifetime
{
    private const string Trace = "0af7651916cd43dd8448eb211c80319c";
    private const string Tasks = "/route/shop/tasks";
    private const string JobPath = "/job/shop/mails/a";
    private TimeMachineTestServer _cluster = null!;
    private TimeMachineClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        _client = new TimeMachineClient(new() { Urls = { _cluster.Url }, Database = "shop" });
        await SendAsync("PUT", Tasks, """{"type":"pull"}""");
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData("done", "", "")]
    [InlineData("done", ""","lane":{"key":"ada"}""", "{ada}")]
    [InlineData("dead", "", "")]
    public async Task A_finished_job_shows_its_last_attempt_in_every_read(string outcome, string lane, string prefix)
    {
        var path = $"/job/shop/mails/{prefix}a";
        await SendAsync("PUT", path, $$"""{"delay_ms":0,"route":"tasks","meta":7{{lane}} }""");
        var begunAt = _cluster.Time.GetUtcNow();

        await RunAsync(TimeSpan.FromMilliseconds(700), outcome);

        JsonNode?[] reads =
        [
            await SendAsync("GET", path),
            (await SendAsync("GET", "/job/shop/mails"))["jobs"]![0],
            (await SendAsync("GET", "/job/shop?route=tasks"))["jobs"]![0],
        ];
        var expected = new JobAttempt(1, begunAt, TimeSpan.FromMilliseconds(700))
        {
            Error = outcome == "dead" ? "worker" : null,
            TraceId = Trace,
            Worker = "one",
        };
        Assert.Equal(expected, (await _client.Jobs("mails").GetAsync(prefix + "a"))!.LastAttempt);
        Assert.All(reads, job => Assert.Equal($"{reads[0]!["last_attempt"]}", $"{job!["last_attempt"]}"));
        Assert.All(reads, job => Assert.Equal(outcome == "dead", job!["attempts"] is not null));
    }

    [Fact]
    public async Task The_job_of_a_schedule_has_the_trace_of_its_worker()
    {
        await SendAsync("PUT", "/schedule/shop/mails/daily", """{"cron":"@daily","route":"tasks","meta":1}""");
        await _cluster.AdvanceAsync(TimeSpan.FromDays(1));

        await RunAsync(TimeSpan.Zero, "done");

        var job = (await SendAsync("GET", "/job/shop?state=delivered"))["jobs"]![0]!;
        Assert.Equal(Trace, (string?)job["last_attempt"]!["trace_id"]);
    }

    [Fact]
    public async Task A_delivered_webhook_keeps_its_status_and_the_trace_that_its_recipient_got()
    {
        await SendAsync("PUT", "/route/shop/hook", """{"webhook_url":"https://shop.example/"}""");
        using var http = new HttpClient { DefaultRequestHeaders = { { "traceparent", $"00-{Trace}-{1:x16}-01" } } };
        using var body = new StringContent("""{"delay_ms":0,"route":"hook"}""", null, "application/json");
        await http.PutAsync(new Uri(_cluster.Url + JobPath), body);

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        var attempt = (await _client.Jobs("mails").GetAsync("a"))!.LastAttempt!;
        Assert.Equal((204, Trace, null), (attempt.Status, attempt.TraceId, attempt.Worker));
    }

    [Fact]
    public async Task A_route_shows_how_long_its_jobs_run()
    {
        foreach (var ms in (int[])[7, 7, 900])
        {
            await SendAsync("POST", "/job/shop/mails", """{"delay_ms":0,"route":"tasks"}""");
            await RunAsync(TimeSpan.FromMilliseconds(ms), "done");
        }

        var route = Assert.Single((await _client.GetActivityAsync()).Routes);
        var history = await _client.GetHistoryAsync(HistoryLength.Day, "tasks");

        var longest = TimeSpan.FromMilliseconds(900);
        var expected = new DurationSummary(TimeSpan.FromMilliseconds(7), longest, longest);
        Assert.Equal((expected, expected), (route.Duration, history.Points[^1].Duration));
        Assert.Null(history.Points[0].Duration);
    }

    [Theory]
    [InlineData("")]
    [InlineData("0AF7651916CD43DD8448EB211C80319C")]
    [InlineData("0af7651916cd43dd8448eb211c80319g")]
    [InlineData("00-" + Trace + "-0000000000000001-01")]
    public async Task A_malformed_trace_id_is_refused_by_name(string trace)
    {
        await SendAsync("PUT", JobPath, """{"delay_ms":0,"route":"tasks"}""");

        var refusal = await Assert.ThrowsAnyAsync<TimeMachineException>(() => RunAsync(TimeSpan.Zero, "done", trace));

        Assert.Contains("trace_id must be 32 hexadecimal digits", refusal.Message);
    }

    private async Task RunAsync(TimeSpan duration, string outcome, string trace = Trace)
    {
        var lease = (await SendAsync("POST", Tasks + "/pull", "{}"))["jobs"]![0]!["lease"];
        await _cluster.AdvanceAsync(duration);
        var report = $$"""{"lease":"{{lease}}","outcome":"{{outcome}}","error":"No address.","trace_id":"{{trace}}"}""";
        await SendAsync("POST", Tasks + "/settle", $$"""{"worker":"one","jobs":[{{report}}]}""");
    }

    private async Task<JsonNode> SendAsync(string method, string path, string? body = null) =>
        JsonNode.Parse((await _client.SendAsync(new RestRequest(new HttpMethod(method), path, body))).Body)!;
}
