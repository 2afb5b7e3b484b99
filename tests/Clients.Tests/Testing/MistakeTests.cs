using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Likely mistakes with routes, schedules and workers, through REST. The clock starts on 2030-01-01.</summary>
public sealed class MistakeTests : IAsyncLifetime
{
    private const string Route = "/route/default/office";
    private const string Schedule = "/schedule/default/reports/daily";
    private const string Pull = """{"type":"pull"}""";
    private TimeMachineTestServer _server = null!;
    private RestProbe _rest = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await TimeMachineTestServer.StartAsync();
        _rest = new RestProbe(_server);
        await _rest.SendAsync("PUT", Route, RouteOf(dates: """["2029-12-24","2030-12-24","2030-12-25"]"""));
    }

    public ValueTask DisposeAsync()
    {
        _rest.Dispose();
        return _server.DisposeAsync();
    }

    [Theory]
    [InlineData("09:00", "05:00", "UTC", "write 17:00")]
    [InlineData("00:00", "23:59", "UTC", "write 24:00")]
    [InlineData("09:00", "17:00", "EST", "EST is UTC-05:00 all year")]
    [InlineData("09:00", "05:00", "EST", "24:00. EST")]
    [InlineData("22:00", "06:00", "America/New_York", null)]
    [InlineData("09:00", "00:00", "UTC", null)]
    [InlineData("00:00", "24:00", "UTC", null)]
    public async Task Hours_that_are_likely_wrong_get_a_warning(string from, string to, string zone, string? warning)
    {
        AssertWarning(warning, await _rest.SendAsync("PUT", "/route/default/new", RouteOf(from, to, zone)));
        AssertWarning(warning, await _rest.SendAsync("PATCH", "/route/default/new", RouteOf(from, to, zone)));
    }

    [Theory]
    [InlineData("PUT")]
    [InlineData("PATCH")]
    public async Task Closed_dates_that_a_change_drops_are_named_unless_they_are_over(string method)
    {
        var changed = await _rest.SendAsync(method, Route, RouteOf(dates: """["2030-12-25","2030-07-05"]"""));

        AssertWarning("no longer closed: 2030-12-24. ", changed);
    }

    [Fact]
    public async Task A_put_that_removes_the_hours_warns_and_names_the_safe_way()
    {
        var patched = await _rest.SendAsync("PATCH", Route, """{"rate_per_s":5}""");
        var replaced = await _rest.SendAsync("PUT", Route, Pull);
        var repeated = await _rest.SendAsync("PUT", Route, Pull);

        AssertWarning(null, patched);
        AssertWarning("use PATCH", replaced);
        AssertWarning(null, repeated);
        Assert.Null((await _rest.GetAsync(Route))["hours"]);
    }

    [Theory]
    [InlineData("0 4 * * *", 3_600_000, "will expire before their route opens")]
    [InlineData("* 18-23 * * *", 3_600_000, "will expire before their route opens")]
    [InlineData("0 4 * * *", 6 * 3_600_000, null)]
    [InlineData("* * * * *", 1_000, null)]
    [InlineData("0 10 1 * *", 1_000, null)]
    public async Task A_schedule_whose_jobs_all_expire_in_closed_hours_gets_a_warning(
        string cron, int expireAfterMs, string? warning)
    {
        var body = $$"""{"cron":"{{cron}}","route":"office","meta":1,"expire_after_ms":{{expireAfterMs}}}""";

        AssertWarning(warning, await _rest.SendAsync("PUT", Schedule, body));
        AssertWarning(warning, await _rest.GetAsync(Schedule));
    }

    [Fact]
    public async Task An_alert_on_the_schedules_own_route_gets_a_warning() =>
        AssertWarning("own route", await _rest.SendAsync("PUT", Schedule, AlertingTo("office")));

    [Fact]
    public async Task Deleting_the_route_of_an_alert_warns_and_so_does_the_schedule_until_the_route_is_back()
    {
        await _rest.SendAsync("PUT", "/route/default/pager", Pull);
        await _rest.SendAsync("PUT", "/route/default/unused", Pull);
        AssertWarning(null, await _rest.SendAsync("PUT", Schedule, AlertingTo("pager")));

        AssertWarning(null, await _rest.SendAsync("DELETE", "/route/default/unused"));
        AssertWarning("A schedule sends its alerts", await _rest.SendAsync("DELETE", "/route/default/pager"));

        AssertWarning("alert.route does not exist", await _rest.GetAsync(Schedule));
        AssertWarning("alert.route does not exist", (await _rest.GetAsync("/schedule/default"))["schedules"]![0]!);
        await _rest.SendAsync("PUT", "/route/default/pager", Pull);
        AssertWarning(null, await _rest.GetAsync(Schedule));
    }

    [Fact]
    public async Task Deleting_the_route_in_an_on_dead_warns()
    {
        await _rest.SendAsync("PUT", "/route/default/pager", Pull);
        await _rest.SendAsync("PATCH", Route, """{"on_dead":"pager"}""");

        AssertWarning("The route office names", await _rest.SendAsync("DELETE", "/route/default/pager"));
    }

    [Theory]
    [InlineData("skip", 409)]
    [InlineData("wait", 409)]
    [InlineData("allow", null)]
    public async Task A_run_beside_an_unfinished_job_obeys_the_overlap_policy_unless_it_is_forced(
        string overlap, int? refusal)
    {
        var body = $$"""{"cron":"@yearly","route":"office","meta":1,"overlap":"{{overlap}}"}""";
        await _rest.SendAsync("PATCH", Route, """{"hours":null}""");
        await _rest.SendAsync("PUT", Schedule, body);

        var first = await _rest.SendAsync("POST", Schedule + "/run");
        var ifIdle = await _rest.SendAsync("POST", Schedule + "/run?if_idle=true", status: 409);
        var plain = await _rest.SendAsync("POST", Schedule + "/run", status: refusal);
        var forced = await _rest.SendAsync("POST", Schedule + "/run?if_idle=false");

        AssertWarning(null, first);
        AssertWarning(null, forced);
        Assert.Contains("has an unfinished job", ifIdle.ToJsonString());
        Assert.Equal(refusal is not null, plain.ToJsonString().Contains("if_idle=false", StringComparison.Ordinal));
        Assert.Equal(refusal is null ? 3 : 2, (await _rest.GetAsync(Schedule))["open_jobs"]!.AsArray().Count);
    }

    [Fact]
    public async Task A_forecast_names_what_its_estimate_leaves_out()
    {
        await _rest.SendAsync("PATCH", Route, """{"concurrency":2}""");
        await _rest.SendAsync("PUT", Schedule, """{"cron":"@hourly","route":"office","meta":1}""");

        var estimate = (await _rest.GetAsync("/count/default/forecast"))["routes"]![0]!["estimate"]!;

        Assert.Equal(
            """["lanes","retries","workers","concurrency","expiry","overlap","new_jobs","bursts"]""",
            estimate["left_out"]?.ToJsonString());
    }

    [Theory]
    [InlineData("PATCH", Route, """{"prefer_new":true}""", "prefer_new")]
    [InlineData("PUT", "/database/default", """{"claims_max":2}""", "claims_max")]
    public async Task A_forecast_names_a_setting_that_it_ignores(string method, string path, string body, string cause)
    {
        await _rest.SendAsync(method, path, body);
        await _rest.SendAsync("PUT", Schedule, """{"cron":"@hourly","route":"office","meta":1}""");

        var estimate = (await _rest.GetAsync("/count/default/forecast"))["routes"]![0]!["estimate"]!;

        Assert.Contains(cause, estimate["left_out"]!.AsArray().Select(static item => (string?)item));
    }

    [Theory]
    [InlineData("1", "is ignored")]
    [InlineData("yes", "is ignored")]
    [InlineData("true", null)]
    [InlineData("false", null)]
    public async Task An_offer_of_receipts_that_is_not_understood_gets_a_warning(string value, string? warning)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server.Url) };
        http.DefaultRequestHeaders.Add("Time-Machine-Receipts", value);

        AssertWarning(warning, await PostAsync("pull", """{"wait_ms":0}"""));
        AssertWarning(warning, await PostAsync("extend", """{"leases":["AQICAAAAAAAAAABvcmRlcnMAc3dhZ2dlci0x"]}"""));

        async Task<JsonNode> PostAsync(string action, string json)
        {
            using var body = new StringContent(json, Encoding.UTF8, "application/json");
            using var response = await http.PostAsync($"{Route}/{action}", body);
            return JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
        }
    }

    [Theory]
    [InlineData("/extend", """{"leases":["a"],"progress":[{"lease":"a","sequence":0}]}""", "progress[0].sequence")]
    [InlineData("/settle", """{"jobs":[{"progress":[{}]},{"delay_ms":-1}]}""", "jobs[1].delay_ms")]
    [InlineData("/settle", """{"jobs":[null,{},{"outcome":"fine"}]}""", "jobs[2].outcome")]
    [InlineData("/settle", """{"jobs":[{},1]}""", "jobs")]
    [InlineData("", """{"hours":{"open":[{"days":["mon"],"until":"17:00"}]}}""", "hours.open[0].until")]
    [InlineData("", """{"hours":{"open":[{},{"days":"mon"}]}}""", "hours.open[1].days")]
    public async Task A_wrong_value_inside_a_list_names_its_field(string action, string body, string field)
    {
        var error = await _rest.SendAsync(action == "" ? "PATCH" : "POST", Route + action, body, status: 400);

        Assert.Contains($"\"field\":\"{field}\"", error.ToJsonString());
    }

    private static string RouteOf(string from = "09:00", string to = "17:00", string zone = "UTC", string dates = "[]")
    {
        var range = $$"""{"days":["mon","tue","wed","thu","fri"],"from":"{{from}}","to":"{{to}}"}""";
        return $$"""{"hours":{"time_zone":"{{zone}}","open":[{{range}}],"closed_dates":{{dates}}},"type":"pull"}""";
    }

    private static string AlertingTo(string route) =>
        $$"""{"cron":"@daily","alert":{"after_ms":60000,"route":"{{route}}"},"route":"office","meta":1}""";

    private static void AssertWarning(string? part, JsonNode response)
    {
        var warning = (string?)response["warning"];
        Assert.True(part is null ? warning is null : warning?.Contains(part) == true, response.ToJsonString());
    }
}
