using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Requests that a paused or closed route makes useless. The clock starts on 2030-01-01 at midnight.</summary>
public sealed class StoppedRouteTests : IAsyncLifetime
{
    private const string Route = "/route/default/office";
    private const string Jobs = "/job/default/mail";
    private const string Schedule = "/schedule/default/reports/daily";
    private const string Operations = "/operation/default";
    private const string Range = """{"from":"2029-12-30T00:00:00Z","to":"2029-12-31T12:00:00Z"}""";
    private const string Paused = "is paused, so";
    private const string Closed = "until 2030-01-01T09:00:00Z.";
    private const string PausedAndClosed = "is resumed and open. The next opening is at 2030-01-01T09:00:00Z.";
    private const string Expires = "will expire before";
    private const int DayMs = 86_400_000;
    private TimeMachineTestServer _server = null!;
    private RestProbe _rest = null!;

    public static MatrixTheoryData<string, string> RequestsForNow => new(
        ["paused", "closed", "paused and closed", "open"],
        [
            "run", "move", "redrive", "replay", "schedule run", "schedule run if idle", "backfill", "bulk run",
            "bulk run of the route", "bulk redrive", "bulk replay", "dry run", "bulk move",
        ]);

    public async ValueTask InitializeAsync()
    {
        _server = await TimeMachineTestServer.StartAsync();
        _rest = new RestProbe(_server);
        await _rest.SendAsync("PUT", Route, """{"type":"pull","keep_delivered":true}""");
    }

    public ValueTask DisposeAsync()
    {
        _rest.Dispose();
        return _server.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(RequestsForNow))]
    public async Task A_request_that_means_now_says_why_its_jobs_wait(string state, string request)
    {
        await FinishAsync("done", "done");
        await FinishAsync("dead", "dead");
        await PutJobAsync("waiting", """ "delay_ms":86400000 """);
        await _rest.SendAsync("PUT", Schedule, """{"cron":"@daily","route":"office","meta":1}""");
        await StopAsync(state);

        var (path, body) = request switch
        {
            "run" => (Jobs + "/waiting/run", null),
            "move" => (Jobs + "/waiting/move", """{"delay_ms":0}"""),
            "redrive" => (Jobs + "/dead/redrive", null),
            "replay" => (Jobs + "/done/replay", null),
            "schedule run" => (Schedule + "/run", null),
            "schedule run if idle" => (Schedule + "/run?if_idle=true", null),
            "backfill" => (Schedule + "/backfill", Range),
            "bulk run of the route" => (Operations, """{"action":"run","filter":{"route":"office"}}"""),
            "bulk move" => (Operations, BulkMove("collection", "mail", byMs: -2 * DayMs)),
            "dry run" => (Operations, """{"action":"redrive","filter":{"collection":"mail"},"dry_run":true}"""),
            _ => (Operations, $$$"""{"action":"{{{request[5..]}}}","filter":{"collection":"mail"}}"""),
        };
        var response = await _rest.SendAsync("POST", path, body);

        AssertWarning(ReasonOf(state), response);
    }

    [Theory]
    [InlineData("closed", "", 60_000, Expires)]
    [InlineData("closed", "?debounce=true", 60_000, Expires)]
    [InlineData("closed", "", 10 * 3_600_000, null)]
    [InlineData("paused", "", 60_000, "will expire unless")]
    [InlineData("paused", "", 48 * 3_600_000, null)]
    [InlineData("open", "", 60_000, null)]
    public async Task A_job_that_expires_before_its_route_sends_gets_a_warning(
        string state, string query, int expireAfterMs, string? warning)
    {
        await StopAsync(state);
        var job = $$"""{"route":"office","meta":1,"delay_ms":1000,"expire_after_ms":{{expireAfterMs}}}""";

        AssertWarning(warning, await _rest.SendAsync("PUT", Jobs + "/a" + query, job));
        AssertWarning(warning, await _rest.SendAsync("POST", Jobs, job));
        AssertWarning(warning, (await _rest.SendAsync("POST", Jobs + "/batch", $"[{job}]"))["results"]![0]!);
    }

    [Theory]
    [InlineData("paused", "0 3 * * *", 60_000, false, "will expire unless")]
    [InlineData("paused", "0 3 * * *", 21 * 3_600_000, false, "will expire unless")]
    [InlineData("paused", "0 3 * * *", (21 * 3_600_000) + 60_000, false, null)]
    [InlineData("paused", "0 3 2 * *", 60_000, false, null)]
    [InlineData("paused", "0 3 * * *", 60_000, true, null)]
    [InlineData("paused and closed", "0 3 * * *", 60_000, false, Expires)]
    [InlineData("paused and closed", "0 10 * * *", 60_000, false, "will expire unless")]
    [InlineData("open", "0 3 * * *", 60_000, false, null)]
    public async Task A_schedule_whose_next_job_expires_within_a_day_on_a_paused_route_gets_a_warning(
        string state, string cron, int expireAfterMs, bool pausesWithRoute, string? warning)
    {
        await StopAsync(state);
        var schedule = new JsonObject
        {
            ["cron"] = cron,
            ["route"] = "office",
            ["meta"] = 1,
            ["expire_after_ms"] = expireAfterMs,
            ["pause_with_route"] = pausesWithRoute,
        };

        AssertWarning(warning, await _rest.SendAsync("PUT", Schedule, schedule.ToJsonString()));
    }

    [Fact]
    public async Task A_paused_schedule_has_no_job_that_could_expire_on_its_paused_route()
    {
        await _rest.SendAsync(
            "PUT", Schedule, """{"cron":"0 3 * * *","route":"office","meta":1,"expire_after_ms":60000}""");
        await StopAsync("paused");

        AssertWarning("will expire unless", await _rest.SendAsync("GET", Schedule));
        AssertWarning(null, await _rest.SendAsync("POST", Schedule + "/pause"));
    }

    [Theory]
    [InlineData(Jobs + "/a/move", """{"delay_ms":3600000}""")]
    [InlineData(Jobs + "/a/run", null)]
    [InlineData(Schedule + "/run", null)]
    [InlineData(Schedule + "/backfill", Range)]
    public async Task A_new_time_at_which_a_job_expires_in_closed_hours_gets_a_warning(string path, string? body)
    {
        await StopAsync("closed");
        var job = await PutJobAsync("a", """ "delay_ms":36000000,"expire_after_ms":60000 """);
        var schedule = await _rest.SendAsync(
            "PUT", Schedule, """{"cron":"0 10 * * *","route":"office","meta":1,"expire_after_ms":60000}""");

        var response = await _rest.SendAsync("POST", path, body);

        AssertWarning(null, job);
        AssertWarning(null, schedule);
        AssertWarning(Expires, response);
    }

    [Theory]
    [InlineData("paused")]
    [InlineData("closed")]
    public async Task A_job_that_only_waits_for_its_route_gets_no_warning(string state)
    {
        await _rest.SendAsync("PUT", "/route/default/other", """{"type":"pull"}""");
        await _rest.SendAsync("PUT", "/job/default/others/a", """{"route":"other","meta":1,"delay_ms":60000}""");
        await StopAsync(state);

        AssertWarning(null, await PutJobAsync("a", """ "delay_ms":0 """));
        AssertWarning(null, await _rest.SendAsync("POST", Jobs + "/a/move", """{"delay_ms":60000}"""));
        AssertWarning(
            null, await _rest.SendAsync("POST", Operations, """{"action":"run","filter":{"collection":"others"}}"""));
    }

    [Theory]
    [InlineData("route", "office", -2 * DayMs, Paused)]
    [InlineData("route", "office", -DayMs / 2, null)]
    [InlineData("collection", "mail", -DayMs / 2, null)]
    [InlineData("collection", "mail", DayMs, null)]
    public async Task A_bulk_move_gets_a_warning_only_if_it_makes_a_job_due(
        string field, string value, int byMs, string? warning)
    {
        await PutJobAsync("a", """ "delay_ms":86400000 """);
        await StopAsync("paused");

        AssertWarning(warning, await _rest.SendAsync("POST", Operations, BulkMove(field, value, byMs)));
    }

    [Theory]
    [InlineData("POST", "/resume", null)]
    [InlineData("PATCH", "", """{"paused":false}""")]
    public async Task Resuming_a_closed_route_says_when_it_opens(string method, string action, string? body)
    {
        await StopAsync("closed");
        await StopAsync("paused");

        AssertWarning(Closed, await _rest.SendAsync(method, Route + action, body));
    }

    [Theory]
    [InlineData("paused")]
    [InlineData("paused and closed")]
    public async Task Resuming_a_schedule_says_that_its_route_is_still_paused(string state)
    {
        await _rest.SendAsync("PUT", Schedule, """{"cron":"@daily","route":"office","meta":1}""");
        await _rest.SendAsync("POST", Schedule + "/pause");
        await StopAsync(state);

        AssertWarning(ReasonOf(state), await _rest.SendAsync("POST", Schedule + "/resume"));
    }

    private static string? ReasonOf(string state) => state switch
    {
        "paused" => Paused,
        "closed" => Closed,
        "paused and closed" => PausedAndClosed,
        _ => null,
    };

    private static string BulkMove(string field, string value, int byMs) =>
        $$"""{"action":"move","filter":{"{{field}}":"{{value}}"},"by_ms":{{byMs}}}""";

    private static void AssertWarning(string? part, JsonNode response)
    {
        var warning = (string?)response["warning"];
        Assert.True(part is null ? warning is null : warning?.Contains(part) == true, response.ToJsonString());
    }

    private Task<JsonNode> StopAsync(string state) => _rest.SendAsync("PATCH", Route, state switch
    {
        "paused" => """{"paused":true}""",
        "closed" => """{"hours":{"open":[{"days":["tue"],"from":"09:00","to":"17:00"}]}}""",
        "paused and closed" => """{"paused":true,"hours":{"open":[{"days":["tue"],"from":"09:00","to":"17:00"}]}}""",
        _ => """{"hours":{"open":[{"days":["tue"],"from":"00:00","to":"17:00"}]}}""",
    });

    private Task<JsonNode> PutJobAsync(string id, string fields) =>
        _rest.SendAsync("PUT", $"{Jobs}/{id}", $$"""{"route":"office","meta":1,{{fields}}}""");

    private async Task FinishAsync(string id, string outcome)
    {
        await PutJobAsync(id, """ "delay_ms":0 """);
        var lease = (await _rest.SendAsync("POST", Route + "/pull", """{"wait_ms":20000}"""))["jobs"]![0]!["lease"];
        await _rest.SendAsync(
            "POST", Route + "/settle", $$"""{"jobs":[{"lease":"{{lease}}","outcome":"{{outcome}}"}]}""");
    }
}
