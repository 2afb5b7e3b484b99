using System.Text.RegularExpressions;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>Tests that the commands print the warnings about routes and schedules, and offer the safe ways.</summary>
public sealed class WarningTests(TutorialNode node) : FileTests(node)
{
    [Fact]
    public async Task Closed_replaces_the_dates_and_names_the_lost_ones_but_add_closed_keeps_them()
    {
        await Tm.OutputAsync($"route set {Db} r --pull --open 9:00-17:00 --zone Asia/Tokyo");

        await Tm.OutputAsync($"route update {Db} r --add-closed 2090-12-25");
        var added = await Tm.RunAsync($"route update {Db} r --add-closed 2090-12-26 --add-closed 2090-12-24");
        var hours = await ListAsync($"route list {Db}", "hours");
        var replaced = await Tm.RunAsync($"route update {Db} r --closed 2090-12-25");

        Assert.Equal((0, ""), (added.Status, added.Errors));
        Assert.Matches("Asia/Tokyo.*09:00.*2090-12-24.*2090-12-25.*2090-12-26", Assert.Single(hours));
        AssertWarned("no longer closed: 2090-12-24, 2090-12-26", replaced);
    }

    [Fact]
    public async Task Each_change_of_a_route_or_schedule_prints_its_warning()
    {
        await Tm.OutputAsync($"route set {Db} pager --pull");

        AssertWarned("write 17:00", await Tm.RunAsync($"route create {Db} r --pull --open 9:00-5:00"));
        AssertWarned("tm route update", await Tm.RunAsync($"route set {Db} r --pull"));
        AssertWarned("own route", await Tm.RunAsync(
            $"schedule set {Db} c s --cron @yearly --overlap skip --route r --alert-after 1h --alert-route r"));
        await Tm.OutputAsync($"schedule update {Db} c s --alert-route pager");
        AssertWarned("sends its alerts", await Tm.RunAsync($"route delete {Db} pager"));
        AssertWarned("does not exist", await Tm.RunAsync($"schedule pause {Db} c s"));
        await Tm.OutputAsync($"schedule run {Db} c s --if-idle");
        AssertRefused("has an unfinished job", await Tm.RunAsync($"schedule run {Db} c s --if-idle"));
        AssertRefused("--force", await Tm.RunAsync($"schedule run {Db} c s"));
        await Tm.OutputAsync($"schedule run {Db} c s --force");
    }

    [Fact]
    public async Task Apply_prints_each_warning_of_a_schedule_once()
    {
        var applied = await RunAsync("apply", """
            databases:
              $DB:
                routes: {r: {type: pull}}
                schedules: {c: {s: {cron: "@yearly", time_zone: EST, route: r, alert: {route: r, after_ms: 1000}}}}
            """);

        AssertDone(applied);
        Assert.Equal((1, 1), (Regex.Count(applied.Errors, "all year"), Regex.Count(applied.Errors, "own route")));
    }

    [Fact]
    public async Task An_update_of_an_alert_keeps_on_recovery()
    {
        await Tm.OutputAsync($"route set {Db} r --pull");
        await Tm.OutputAsync(
            $"schedule set {Db} c s --cron @yearly --route r --alert-after 1h --alert-route r --alert-on-recovery");

        await Tm.OutputAsync($"schedule update {Db} c s --alert-after 2s --alert-route r");

        Assert.Equal(
            ["""{"after_ms":2000,"route":"r","on_recovery":true}"""], await ListAsync($"schedule list {Db}", "alert"));
    }

    [Fact]
    public async Task A_forecast_of_a_slow_lane_says_that_it_leaves_lanes_out()
    {
        await Tm.OutputAsync($"route set {Db} r --pull");
        await Tm.OutputAsync($"job create {Db} c --route r --in 1h --lane k --lane-gap 1h");

        var text = await Tm.OutputAsync($"forecast {Db}");

        Assert.Contains("leaves out the limits of lanes", text, StringComparison.Ordinal);
        Assert.DoesNotContain("no job waits", text, StringComparison.Ordinal);
    }

    private static void AssertWarned(string part, TmResult result) => Assert.True(
        result.Status == 0 && Regex.Count(result.Errors, $"Warning: .*{Regex.Escape(part)}") == 1, $"{result}");
}
