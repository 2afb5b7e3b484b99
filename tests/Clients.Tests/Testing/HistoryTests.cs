using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Reasons, replays and histories, through REST on the product's own node.</summary>
public sealed class HistoryTests : IAsyncLifetime
{
    private const string Hook = "/route/shop/hook";
    private const string Jobs = "/job/shop/mails/";
    private const string Reason = "customer 7 has no <e-mail> address";
    private TimeMachineTestServer _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        await SendAsync("PUT", Hook, """{"webhook_url":"https://shop.example/","attempts_max":1}""");
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData("true", Reason)]
    [InlineData("false", null)]
    public async Task A_response_is_shown_only_if_its_route_keeps_it(string keeps, string? expected)
    {
        await SendAsync("PATCH", Hook, $$"""{"keep_responses":{{keeps}}}""");
        _cluster.DeliverTo((_, _) => Task.FromResult(
            new HttpResponseMessage(HttpStatusCode.UnprocessableEntity) { Content = new StringContent(Reason) }));

        var job = await DeliverAsync("a");

        JsonNode?[] places =
        [
            job["attempts"]![0],
            (await SendAsync("GET", "/activity/shop"))["routes"]![0]!["last_error"],
            (await SendAsync("GET", "/activity/shop/history?route=hook"))["attempts"]![0],
            await SendAsync("POST", Hook + "/test", "{}"),
        ];
        Assert.All(places, place => Assert.Equal(expected, (string?)place!["message"]));
        Assert.Equal(_cluster.Deliveries[0].WebhookId, (string?)job["webhook_id"]);
    }

    [Fact]
    public async Task A_failed_attempt_names_the_trace_that_its_recipient_got()
    {
        const string Trace = "0af7651916cd43dd8448eb211c80319c";
        _cluster.RespondWith(HttpStatusCode.Gone);
        using var http = new HttpClient { DefaultRequestHeaders = { { "traceparent", $"00-{Trace}-{1:x16}-01" } } };
        using var body = new StringContent("""{"delay_ms":0,"route":"hook"}""", null, "application/json");
        await http.PutAsync(new Uri(_cluster.Url + Jobs + "a"), body);

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(Trace, (string?)(await SendAsync("GET", Jobs + "a"))["attempts"]![0]!["trace_id"]);
        Assert.Equal("{}", _cluster.Deliveries[0].Meta);
    }

    [Theory]
    [InlineData("PATCH", Hook)]
    [InlineData("PUT", "/database/shop")]
    public async Task A_kept_job_is_replayed_with_another_webhook_id(string method, string path)
    {
        await SendAsync(method, path, """{"keep_delivered":true}""");
        var job = await DeliverAsync("a");

        await SendAsync("POST", Jobs + "a/replay");
        var early = await Assert.ThrowsAnyAsync<TimeMachineException>(() => SendAsync("POST", Jobs + "a/replay"));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(("a", 204, "E008"), ((string?)job["meta"], (int)job["attempts"]![0]!["status"]!, early.Code));
        Assert.Equal(["\"a\"", "\"a\""], _cluster.Deliveries.Select(delivery => delivery.Meta));
        Assert.Distinct(_cluster.Deliveries.Select(delivery => delivery.WebhookId));
        Assert.True((bool)(await SendAsync("GET", path))["keep_delivered"]!);
    }

    [Fact]
    public async Task A_replay_by_filter_counts_and_sends_only_the_kept_jobs_that_match()
    {
        var notKept = await DeliverAsync("before");
        await SendAsync("PATCH", Hook, """{"keep_delivered":true}""");
        await DeliverAsync("wanted");
        await DeliverAsync("other", customer: "8");

        var all = await SendAsync("POST", "/operation/shop", """{"action":"replay","all":true,"dry_run":true}""");
        await SendAsync("POST", "/operation/shop", """{"action":"replay","filter":{"tags":{"customer":"7"}}}""");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        var gone = await Assert.ThrowsAnyAsync<TimeMachineException>(() => SendAsync("POST", Jobs + "before/replay"));

        Assert.Equal(["wanted"], _cluster.Deliveries.Skip(3).Select(delivery => delivery.JobId));
        Assert.Equal((2, "E007", null, null), ((int)all["expected"]!, gone.Code, notKept["meta"], notKept["attempts"]));
    }

    [Fact]
    public async Task One_call_replays_the_jobs_that_a_customer_got_yesterday()
    {
        using var client = new TimeMachineClient(new() { Urls = { _cluster.Url }, Database = "shop" });
        await SendAsync("PUT", "/database/shop", """{"keep_delivered":true,"finished_retention_ms":604800000}""");
        var day = _cluster.Time.GetUtcNow();
        await DeliverAsync("yesterday");
        await _cluster.AdvanceAsync(TimeSpan.FromHours(40));
        await DeliverAsync("today");

        var ofCustomer = JobSearch.ByTag("customer", "7") with { FinishedFrom = day, FinishedTo = day.AddDays(1) };
        await client.Operations().StartAsync(new BulkChange(BulkAction.Replay, ofCustomer));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));

        Assert.Equal(["yesterday", "today", "yesterday"], _cluster.Deliveries.Select(delivery => delivery.JobId));
    }

    [Fact]
    public async Task A_job_of_a_worker_is_kept_and_its_report_may_be_repeated()
    {
        await SendAsync("PUT", "/route/shop/tasks", """{"type":"pull","keep_delivered":true}""");
        await SendAsync("PUT", Jobs + "a", """{"delay_ms":0,"route":"tasks","meta":7}""");
        var lease = (await SendAsync("POST", "/route/shop/tasks/pull", "{}"))["jobs"]![0]!["lease"];
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        var report = $$"""{"jobs":[{"lease":"{{lease}}","outcome":"done"}]}""";

        await SendAsync("POST", "/route/shop/tasks/settle", report);
        var job = await SendAsync("GET", Jobs + "a");
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        await SendAsync("POST", "/route/shop/tasks/settle", report);

        Assert.Equal(("delivered", 7), ((string?)job["state"], (int)job["meta"]!));
        Assert.Equal($"{job}", $"{await SendAsync("GET", Jobs + "a")}");
    }

    [Fact]
    public async Task The_history_has_a_week_of_attempts_and_the_real_changes_of_a_route()
    {
        await DeliverAsync("a");
        await SendAsync("POST", Hook + "/pause");
        await SendAsync("PATCH", Hook, """{"attempts_max":1}""");
        await _cluster.AdvanceAsync(TimeSpan.FromDays(3));
        await SendAsync("PATCH", Hook, """{"attempts_max":2,"paused":false}""");

        var week = await SendAsync("GET", "/activity/shop/history?route=hook&range=week");
        var day = await SendAsync("GET", "/activity/shop/history?route=hook");

        Assert.Equal(["resumed", "changed", "paused", "created"], Column(week["changes"], "kind"));
        Assert.Equal(["resumed", "changed"], Column(day["changes"], "kind"));
        Assert.Equal(167 - 72, Column(week["points"], "succeeded").IndexOf("1"));
        Assert.Equal(Enumerable.Repeat("0", 24), Column(day["points"], "succeeded"));
    }

    [Fact]
    public async Task The_history_shows_when_a_route_was_held()
    {
        _cluster.RespondWith(HttpStatusCode.ServiceUnavailable);
        await DeliverAsync("a");
        _cluster.RespondWith(HttpStatusCode.OK);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        var history = await SendAsync("GET", "/activity/shop/history?route=hook");

        Assert.Equal(["released", "held", "created"], Column(history["changes"], "kind"));
    }

    [Theory]
    [InlineData("PUT", Jobs + "a", """{"delay_ms":0,"route":"none"}""")]
    [InlineData("PUT", "/schedule/shop/mails/a", """{"cron":"@daily","route":"none","meta":1}""")]
    [InlineData("POST", "/route/shop/none/pull", "{}")]
    [InlineData("POST", "/route/shop/none/pause", null)]
    [InlineData("GET", "/activity/shop/history?route=none", null)]
    public async Task An_error_names_the_missing_route_and_its_database(string method, string path, string? body)
    {
        var refusal = await Assert.ThrowsAnyAsync<TimeMachineException>(() => SendAsync(method, path, body));

        Assert.Contains("'none' in the database 'shop'", refusal.Message);
    }

    private static List<string> Column(JsonNode? rows, string name) =>
        [.. rows!.AsArray().Select(row => $"{row![name]}")];

    private async Task<JsonNode> DeliverAsync(string id, string customer = "7")
    {
        var job = $$"""{"tags":{"customer":"{{customer}}"},"delay_ms":0,"route":"hook","meta":"{{id}}"}""";
        await SendAsync("PUT", Jobs + id, job);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        return await SendAsync("GET", Jobs + id);
    }

    private async Task<JsonNode> SendAsync(string method, string path, string? body = null) =>
        JsonNode.Parse((await _cluster.Client.SendAsync(new RestRequest(new HttpMethod(method), path, body))).Body)!;
}
