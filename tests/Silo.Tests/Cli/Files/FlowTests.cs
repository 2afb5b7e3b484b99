using System.Text.Json;
using TimeMachine.Cli.Commands;
using TimeMachine.Cli.Local;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>Tests the commands for lanes, debounce, opening hours, alerts and forecasts.</summary>
public sealed class FlowTests(TutorialNode node) : FileTests(node)
{
    private const string Definitions = """
        databases:
          $DB:
            schedules:
              c:
                daily: {cron: "0 2 * * *", route: office, alert: {route: pager, after_ms: 60000}}
            routes:
              pager: {type: pull}
              office:
                type: pull
                hours:
                  closed_dates: [2090-12-26, 2090-12-25]
                  open: [{to: 17:00, from: 09:00, days: [tue, mon]}]
                  time_zone: europe/berlin
        """;

    private readonly string _url = node.Url.ToString();

    [Fact]
    public async Task A_lane_is_freed_only_from_a_job_that_has_failed()
    {
        await using var recipient = await Recipient.StartAsync(port: 0, static http =>
        {
            http.Response.StatusCode = 500;
            return Task.CompletedTask;
        });
        await Tm.OutputAsync(
            $"route set {Db} hook --webhook-url {recipient.Url} --backoff-initial 1h --backoff-max 1h --timeout 1m");
        await Tm.OutputAsync($"job create {Db} c --id a --lane k --route hook --in 1h");
        await Tm.OutputAsync($"job replace {Db} c b --lane k --route hook --in 2h");

        AssertRefused("has not failed", await Tm.RunAsync($"lane free {Db} c k"));
        AssertRefused("No job waits", await Tm.RunAsync($"lane free {Db} other k"));
        await Tm.OutputAsync($"job run {Db} c {{k}}a");
        await WaitForAsync($"/job/{Db}/c/%7Bk%7Da", "\"state\":\"retrying\"");

        Assert.Matches(@"(?m)^c +k +1 +1 +1 +\{k\}a +retrying", await Tm.OutputAsync($"lane list {Db}"));
        Assert.Contains("behind {k}a", (await Tm.RunAsync($"job get {Db} c {{k}}b")).Errors, StringComparison.Ordinal);
        await Tm.OutputAsync($"lane free {Db} c k --dry-run");
        await Tm.OutputAsync($"lane free {Db} c k");
        Assert.Equal(["{k}a dead", "{k}b scheduled"], await ListAsync($"job list {Db} c", "id", "state"));
    }

    [Fact]
    public async Task A_debounced_job_is_due_within_its_longest_wait()
    {
        await CreateRouteAsync();
        var line = $"job replace {Db} c a --route hook --debounce --wait-max 1h -o json";

        var first = JsonElement.Parse(await Tm.OutputAsync($"{line} --in 1h"));
        var second = JsonElement.Parse(await Tm.OutputAsync($"{line} --in 9h"));

        Assert.Equal(first.GetProperty("trigger_time").GetInt64(), second.GetProperty("trigger_time").GetInt64());
    }

    [Fact]
    public async Task An_update_keeps_the_other_parts_of_the_hours()
    {
        const string Open = """[{"days":["mon","wed","sat","sun"],"from":"09:00","to":"17:00"}]""";
        await Tm.OutputAsync($"route set {Db} r --pull --open 'Sat-Mon, wed 9:00-17:00' --zone Asia/Tokyo");

        await Tm.OutputAsync($"route update {Db} r --closed 2090-12-25");
        var withDate = await ListAsync($"route list {Db}", "hours");
        await Tm.OutputAsync($"route update {Db} r --reset closed --reset zone");
        var plain = await ListAsync($"route list {Db}", "hours");
        await Tm.OutputAsync($"route update {Db} r --reset hours");

        Assert.Equal([$$"""{"time_zone":"Asia/Tokyo","open":{{Open}},"closed_dates":["2090-12-25"]}"""], withDate);
        Assert.Equal([$$"""{"time_zone":"UTC","open":{{Open}}}"""], plain);
        Assert.Equal(["- -"], await ListAsync($"route list {Db}", "hours", "open_now"));
        AssertRefused("--open sets hours.open", await Tm.RunAsync($"route update {Db} r --zone UTC"));
    }

    [Fact]
    public async Task A_schedule_without_a_worker_is_listed_as_overdue()
    {
        await Tm.OutputAsync($"route set {Db} r --pull");
        await Tm.OutputAsync($"schedule create {Db} c fine --every 1d --start +1d --route r");
        await Tm.OutputAsync(
            $"schedule create {Db} c late --every 1s --count 9 --route r --alert-after 1s --alert-route r");
        await WaitForAsync($"/schedule/{Db}/c/late", "\"overdue\":true");

        Assert.Equal(["late"], await ListAsync($"schedule list {Db} --overdue", "id"));
        Assert.Equal(["late"], await ListAsync($"schedule list {Db} c --overdue", "id"));
        Assert.Empty(await ListAsync($"schedule list {Db} other --overdue", "id"));
        await Tm.OutputAsync($"schedule update {Db} c late --alert-after 2s");
        Assert.Equal(["-", """{"after_ms":2000,"route":"r"}"""], await ListAsync($"schedule list {Db}", "alert"));
        await Tm.OutputAsync($"schedule update {Db} c late --reset alert");
        Assert.Empty(await ListAsync($"schedule list {Db} --overdue", "id"));
    }

    [Fact]
    public async Task Hours_and_alerts_are_applied_once_and_exported()
    {
        AssertDone(await RunAsync("apply", Definitions));
        var exported = await Tm.OutputAsync($"export {Db}");

        Assert.Matches("(?s)hours:.*Europe/Berlin.*alert:.*pager", exported);
        foreach (var file in (string[])[Definitions, exported, await Tm.OutputAsync($"route list {Db} -o csv")])
        {
            var again = await RunAsync("apply -o json", file);
            Assert.True(again.Output == "[]\n", $"{again}");
        }

        var later = await RunAsync("apply", Definitions.Replace("17:00", "18:00", StringComparison.Ordinal));
        Assert.Matches("hours: .*17:00.* -> .*18:00", later.Output);
        AssertRefused(
            "Its alerts go to route",
            await RunAsync("apply --prune --yes", "databases: {$DB: {routes: {office: {type: pull}}}}"));
    }

    [Theory]
    [InlineData("europe/berlin", "Europe/Bern", "hours.time_zone must be a time zone")]
    [InlineData("17:00", "25:00", "hours.open[0].to must be a time")]
    [InlineData("route: pager", "route: nobody", "has no route \"nobody\"")]
    [InlineData("60000", "1", "alert.after_ms must")]
    public async Task A_file_with_bad_hours_or_a_bad_alert_changes_nothing(string good, string bad, string message)
    {
        AssertRefused(message, await RunAsync("apply", Definitions.Replace(good, bad, StringComparison.Ordinal)));

        Assert.Empty(await ListAsync($"route list {Db}", "id"));
    }

    [Fact]
    public async Task The_schedules_of_a_crontab_get_an_alert()
    {
        await CreateRouteAsync();

        AssertDone(await RunAsync(
            $"schedule import {Db} c --route hook --zone UTC --alert-after 1m --alert-route hook", "0 2 * * * /bin/a"));

        Assert.Equal(["""{"after_ms":60000,"route":"hook"}"""], await ListAsync($"schedule list {Db}", "alert"));
    }

    [Fact]
    public async Task A_forecast_names_the_rate_that_a_burst_exceeds()
    {
        await Tm.OutputAsync($"route set {Db} r --pull --rate 1");
        var jobs = string.Join('\n', Enumerable.Repeat("""{"route":"r","trigger_time":"+1h"}""", 100));
        AssertDone(await RunAsync($"job import {Db} c", jobs));

        var text = await Tm.OutputAsync($"forecast {Db}");

        Assert.Matches(@"(?s)Route r: 100 jobs\..*exceed its rate of 1 per second.*up to 1m\d+s late", text);
    }

    [Fact]
    public void A_forecast_marks_a_sample_and_tells_closed_hours_from_lateness()
    {
        var forecast = JsonElement.Parse("""
            {"window_ms":86400000,"overdue":1,"stored":[2],"coming":[4],"exact":false,"routes_omitted":1,"routes":[
              {"id":"a","overdue":1,"stored":[0],"coming":[0],"paused":true,"estimate":{}},
              {"id":"b","overdue":0,"stored":[2],"coming":[0],"paused":false,"estimate":{"outside_hours":2,
                "outside_hours_from":0,"lateness_max_ms":1900,"wait_max_ms":3601900,"backlog_ends_at":3601900,
                "left_out":["lanes","retries","concurrency"]}}]}
            """);

        Assert.Equal(
            [
                "Due in the next 1d: about 7 jobs, 1 already due, 4 still to be created by schedules.",
                "The counts are estimates from a sample, because there are too many jobs or schedules.",
                "Route a: about 1 job, 1 already due.",
                "  The route is paused, so no job is sent.",
                "Route b: about 2 jobs.",
                "  Estimate: from 1970-01-01T00:00:00Z, 2 jobs are due outside its hours.",
                "  Estimate: the last delayed job is sent at 1970-01-01T01:00:02Z. Jobs are up to 1h2s late, or 2s "
                    + "counted from the opening.",
                "  Jobs may wait longer, because the estimate leaves out the limits of lanes, retries, the route's "
                    + "concurrency.",
                "1 more route is not shown. Use --route.",
            ],
            new ForecastText(forecast).Lines().Where(static line => line.Length > 0));
    }

    private async Task WaitForAsync(string path, string text)
    {
        using var probe = new NodeProbe(_url);
        await probe.WaitForAsync(path, () => false, text);
    }
}
