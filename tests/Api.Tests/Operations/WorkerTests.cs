using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Pull routes, through REST on the product's own node.</summary>
public sealed class WorkerTests : IAsyncLifetime
{
    private const string Route = "/route/shop/work";
    private const string Job = ApiHost.Collection + "/a";
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        await SendAsync("PUT", Route, """{"type":"pull","attempts_max":3,"backoff_initial_ms":1,"backoff_max_ms":1}""");
        await SendAsync("PUT", Job, """{"route":"work","delay_ms":60000,"meta":{"order":7}}""");
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_job_reaches_one_worker_at_its_time_and_a_repeated_report_changes_nothing()
    {
        await AdvanceAsync(59.999);
        Assert.Empty(await PullAsync());
        await AdvanceAsync(0.001);

        var job = Assert.Single(await PullAsync())!;

        Assert.Equal(("a", 7, 1), ((string)job["id"]!, (int)job["meta"]!["order"]!, (int)job["attempt"]!));
        Assert.Empty(await PullAsync());
        Assert.Equal("settled delivered", await SettleAsync($"{job["lease"]}", "done"));
        Assert.Equal("settled delivered", await SettleAsync($"{job["lease"]}", "done"));
        Assert.Equal("lost", await SettleAsync($"{job["lease"]}", "retry"));
    }

    [Fact]
    public async Task A_job_that_is_extended_runs_for_a_day_and_then_times_out()
    {
        await SendAsync("PATCH", Route, """{"timeout_ms":86400000}""");
        var lease = await LeaseAsync();

        for (var step = 0; step < 24; step++)
        {
            Assert.Equal("held", await ExtendAsync(lease, leaseMs: 3_600_000));
            await AdvanceAsync(3_599);
        }

        Assert.Equal("held", await ExtendAsync(lease));
        await AdvanceAsync(25);
        Assert.Equal("timed_out", await ExtendAsync(lease));
        Assert.Empty(await PullAsync());
    }

    [Fact]
    public async Task A_job_that_kills_its_workers_becomes_dead()
    {
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            await LeaseAsync();
        }

        await AdvanceAsync(60);

        var job = await SendAsync("GET", Job);
        Assert.Equal("dead", (string?)job["state"]);
        Assert.Contains("lease", job["attempts"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_late_report_counts_only_if_the_job_is_done_and_no_other_worker_has_it()
    {
        var (first, second) = (await LeaseAsync(), await LeaseAsync());

        Assert.Equal(("lost", "lost"), (await ExtendAsync(first), await SettleAsync(first, "done")));
        Assert.Equal("held", await ExtendAsync(second));
        await AdvanceAsync(60);
        Assert.Equal("lost", await SettleAsync(second, "dead"));
        Assert.Equal("settled delivered", await SettleAsync(second, "done"));
        Assert.Empty(await PullAsync());
    }

    [Theory]
    [InlineData("done", "delivered")]
    [InlineData("retry", "cancelled")]
    public async Task A_cancel_of_a_running_job_reaches_its_worker(string outcome, string state)
    {
        var lease = await LeaseAsync();

        Assert.Equal("stopped", (string?)(await SendAsync("DELETE", Job))["outcome"]);

        Assert.Equal("cancelled", await ExtendAsync(lease));
        Assert.Equal($"settled {state}", await SettleAsync(lease, outcome));
    }

    [Fact]
    public async Task A_job_that_was_cancelled_after_its_lease_had_lapsed_stays_cancelled()
    {
        var lease = await LeaseAsync();
        await AdvanceAsync(60);
        await SendAsync("DELETE", Job);

        Assert.Equal("lost", await SettleAsync(lease, "done"));
    }

    [Fact]
    public async Task An_at_most_once_job_of_a_dead_worker_is_not_repeated()
    {
        await SendAsync("PATCH", Route, """{"mode":"at_most_once"}""");
        await LeaseAsync();

        await AdvanceAsync(60);

        Assert.Empty(await PullAsync());
        Assert.Equal("unknown", (string?)(await SendAsync("GET", Job))["state"]);
    }

    [Fact]
    public async Task A_failure_keeps_the_start_of_its_text_and_waits_for_its_delay()
    {
        var error = "no address: " + new string('€', 2_000);

        await SettleAsync(await LeaseAsync(), "retry", $$""","delay_ms":90000,"error":"{{error}}" """);

        var message = (string)(await SendAsync("GET", Job))["attempts"]![0]!["message"]!;
        Assert.Equal(error[..349], message);
        await AdvanceAsync(89.999);
        Assert.Empty(await PullAsync());
        await AdvanceAsync(0.001);
        Assert.Equal(2, (int)Assert.Single(await PullAsync())!["attempt"]!);
    }

    [Fact]
    public async Task A_released_job_has_had_no_attempt_and_a_paused_route_keeps_it()
    {
        Assert.Equal("settled scheduled", await SettleAsync(await LeaseAsync(), "release"));
        await SendAsync("POST", Route + "/pause");
        Assert.Empty(await PullAsync());
        await SendAsync("POST", Route + "/resume");
        await AdvanceAsync(1);

        Assert.Equal(1, (int)Assert.Single(await PullAsync())!["attempt"]!);
    }

    [Fact]
    public async Task A_worker_gets_no_more_jobs_than_the_rate_of_its_route()
    {
        await SendAsync("PATCH", Route, """{"rate_per_s":5,"lease_ms":60000}""");
        for (var job = 0; job < 40; job++)
        {
            await SendAsync("POST", ApiHost.Collection, """{"route":"work","delay_ms":0,"meta":1}""");
        }

        var counts = new List<int>();
        for (var step = 0; step < 50; step++)
        {
            counts.Add((await PullAsync()).Count);
            await AdvanceAsync(0.1);
        }

        Assert.InRange(counts.Chunk(10).Max(second => second.Sum()), 3, 5);
    }

    [Fact]
    public async Task A_failed_job_expires_without_waiting_for_its_delay()
    {
        await SendAsync("PUT", Job, """{"route":"work","delay_ms":60000,"expire_after_ms":5000,"meta":1}""");
        await SettleAsync(await LeaseAsync(), "retry", ""","delay_ms":90000""");

        await AdvanceAsync(4.99);
        Assert.Empty(await PullAsync());
        await AdvanceAsync(0.1);

        Assert.Equal("expired", (string?)(await SendAsync("GET", Job))["state"]);
    }

    [Fact]
    public async Task A_dead_job_is_reported_to_the_route_of_on_dead()
    {
        await SendAsync("PATCH", Route, """{"on_dead":"alerts"}""");
        await SendAsync("PUT", "/route/shop/alerts", """{"type":"pull"}""");

        Assert.Equal("settled dead", await SettleAsync(await LeaseAsync(), "dead"));
        await AdvanceAsync(1);

        Assert.Equal("a", (string?)Assert.Single(await PullAsync("/route/shop/alerts"))!["meta"]!["id"]);
    }

    [Fact]
    public async Task A_forged_or_foreign_lease_changes_nothing()
    {
        await SendAsync("PUT", "/route/shop/other", """{"type":"pull"}""");
        var lease = await LeaseAsync();
        var changed = lease[..12] + (lease[12] == 'A' ? 'B' : 'A') + lease[13..];

        Assert.Equal("lost", await SettleAsync(changed, "done"));
        Assert.Equal("lost", await SettleAsync(lease, "done", route: "/route/shop/other"));
        Assert.Equal("lost", await SettleAsync(lease, "done", route: "/route/bank/work"));
        Assert.Equal("held", await ExtendAsync(lease));
    }

    [Theory]
    [InlineData("at_least_once")]
    [InlineData("at_most_once")]
    public async Task A_job_without_its_receipt_returns_after_a_second_and_has_had_no_attempt(string mode)
    {
        await SendAsync("PATCH", Route, $$"""{"mode":"{{mode}}","lease_ms":600000}""");
        var pulled = await OfferReceiptsAsync("true");

        await AdvanceAsync(1.5);

        Assert.True((bool?)pulled["awaits_receipts"]);
        Assert.Equal("lost", await ExtendAsync($"{pulled["jobs"]![0]!["lease"]}"));
        Assert.Equal(1, (int)Assert.Single(await PullAsync())!["attempt"]!);
    }

    [Fact]
    public async Task A_receipt_obtains_the_lease_of_the_route()
    {
        var lease = $"{(await OfferReceiptsAsync("true"))["jobs"]![0]!["lease"]}";

        var body = $$"""{"leases":["{{lease}}"]}""";
        var receipt = await _host.SendAsync("POST", Route + "/extend", body, ("Time-Machine-Receipts", "true"));
        await AdvanceAsync(4.9);

        Assert.Equal("""[{"status":"held","lease_ms":5000}]""", receipt.Json["results"]!.ToJsonString());
        Assert.True(Assert.Single(_host.Grains.Received<ExtendSpec>()).IsReceipt);
        Assert.Equal("held", await ExtendAsync(lease));
    }

    [Theory]
    [InlineData("")]
    [InlineData("false")]
    public async Task A_worker_that_offers_no_receipts_keeps_its_whole_first_lease(string offer)
    {
        var pulled = await OfferReceiptsAsync(offer);

        await AdvanceAsync(4.9);

        Assert.False(pulled.AsObject().ContainsKey("awaits_receipts"));
        Assert.Equal("held", await ExtendAsync($"{pulled["jobs"]![0]!["lease"]}"));
    }

    [Theory]
    [InlineData(3_000, 1, "claimed")]
    [InlineData(3_001, 0, "scheduled")]
    public async Task A_job_that_is_too_old_for_its_response_is_released(int pullMs, int jobCount, string state)
    {
        await AdvanceAsync(60);
        _host.Grains.OnPulled = reply =>
        {
            _host.Clock.Advance(TimeSpan.FromMilliseconds(pullMs));
            return reply with { WaitedMs = 2_000 };
        };

        var jobs = await PullAsync();

        Assert.Equal(jobCount, jobs.Count);
        Assert.Equal(state, (string?)(await SendAsync("GET", Job))["state"]);
    }

    [Theory]
    [InlineData("POST", "/pull", """{"max":1001}""", "max")]
    [InlineData("POST", "/pull", """{"wait_ms":-1}""", "wait_ms")]
    [InlineData("POST", "/extend", """{"leases":[]}""", "leases")]
    [InlineData("POST", "/extend", """{"leases":["!"]}""", "lease")]
    [InlineData("POST", "/settle", """{"jobs":[{"lease":"AA","outcome":"maybe"}]}""", "jobs[0].outcome")]
    [InlineData("POST", "/test", "{}", "id")]
    [InlineData("PUT", "", """{"webhook_url":"https://shop.example/"}""", "type")]
    [InlineData("PUT", "", """{"type":"pull","webhook_url":"https://shop.example/"}""", "webhook_url")]
    [InlineData("PUT", "", """{"lease_ms":3000}""", "lease_ms")]
    [InlineData("POST", "/extend", """{"leases":["a"],"progress":[{"lease":"b","sequence":1,"value":1}]}""",
        "progress")]
    [InlineData("POST", "/extend", """{"leases":["a"],"progress":[{"lease":"a","sequence":1}]}""", "progress")]
    [InlineData("POST", "/extend", """{"leases":["a"],"progress":[{"lease":"a","value":1}]}""", "progress")]
    [InlineData("POST", "/settle", """{"jobs":[{"lease":"a","outcome":"decline","delay_ms":1}]}""", "delay_ms")]
    [InlineData("PATCH", "", """{"concurrency":0}""", "concurrency")]
    [InlineData("PATCH", "", """{"lease_ms":999}""", "lease_ms")]
    [InlineData("PATCH", "", """{"timeout_ms":86400001}""", "timeout_ms")]
    public async Task A_bad_request_names_its_field(string method, string action, string body, string field)
    {
        var answer = await _host.SendAsync(method, Route + action, body);

        Assert.Equal((400, field), (answer.Status, answer.Field));
    }

    private Task AdvanceAsync(double seconds) =>
        _host.Cluster.AdvanceAsync(TimeSpan.FromMilliseconds(Math.Round(1_000 * seconds)));

    private async Task<JsonNode> SendAsync(string method, string path, string? body = null)
    {
        var answer = await _host.SendAsync(method, path, body);
        Assert.True(answer.Status is 200 or 201, answer.Text);
        return answer.Json;
    }

    private async Task<JsonArray> PullAsync(string route = Route) =>
        (await SendAsync("POST", route + "/pull", """{"max":10}"""))["jobs"]!.AsArray();

    private async Task<JsonNode> OfferReceiptsAsync(string offer)
    {
        await AdvanceAsync(60);
        return (await _host.SendAsync("POST", Route + "/pull", "{}", ("Time-Machine-Receipts", offer))).Json;
    }

    /// <summary>Waits until the job is due, or until an earlier lease has lapsed and its backoff is over.</summary>
    private async Task<string> LeaseAsync()
    {
        await AdvanceAsync(60);
        await AdvanceAsync(0.002);
        return $"{Assert.Single(await PullAsync())!["lease"]}";
    }

    private async Task<string> ExtendAsync(string lease, int leaseMs = 5_000)
    {
        var body = $$"""{"leases":["{{lease}}"],"lease_ms":{{leaseMs}}}""";
        return $"{(await SendAsync("POST", Route + "/extend", body))["results"]![0]!["status"]}";
    }

    private async Task<string> SettleAsync(string lease, string outcome, string more = "", string route = Route)
    {
        var body = $$"""{"jobs":[{"lease":"{{lease}}","outcome":"{{outcome}}"{{more}}}]}""";
        var result = (await SendAsync("POST", route + "/settle", body))["results"]![0]!;
        return $"{result["status"]} {result["state"]}".Trim();
    }
}
