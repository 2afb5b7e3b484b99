using System.Text.Json;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>Tests how <c>tm</c> finds the jobs of lanes, sets the limits of lanes, and prints warnings.</summary>
public sealed class LaneCommandTests(TutorialNode node) : FileTests(node)
{
    private const string Later = "--route hook --in 1h";

    [Fact]
    public async Task Each_command_for_one_job_takes_its_id_with_the_key_of_its_lane()
    {
        await Tm.OutputAsync($"route set {Db} hook --pull");
        await Tm.OutputAsync($"job create {Db} c --id a --lane k {Later}");

        foreach (var command in (string[])["get", "move --in 2h", "move --by 1h", "run", "cancel --dry-run", "cancel"])
        {
            Assert.Matches(@"(?m)^id +\{k\}a$", await Tm.OutputAsync($"job {command} {Db} c a --lane k"));
        }

        foreach (var command in (string[])["give-up", "redrive", "replay"])
        {
            var result = await Tm.RunAsync($"job {command} {Db} c a --lane k");
            Assert.True(result.Status == 1 && !result.Errors.Contains("E002", StringComparison.Ordinal), $"{result}");
        }

        AssertRefused("add --lane KEY", await Tm.RunAsync($"job get {Db} c a"));
        Assert.Equal(["{k}a"], await ListAsync($"job search {Db} --lane-id a", "id"));
    }

    [Theory]
    [InlineData("{other}a", "cannot be in the lane 'k'")]
    [InlineData("--all --yes", "use --id-prefix '{k}'")]
    public async Task A_lane_that_cannot_apply_is_refused(string selection, string message) =>
        AssertRefused(message, await Tm.RunAsync($"job cancel {Db} c {selection} --lane k"), status: 2);

    [Fact]
    public async Task A_job_that_names_no_limit_keeps_those_of_its_lane()
    {
        await CreateRouteAsync();
        await Tm.OutputAsync($"job create {Db} c --lane k --lane-gap 3s {Later}");

        await Tm.OutputAsync($"job create {Db} c --lane k {Later}");
        await Tm.OutputAsync($"job replace {Db} c a --lane k {Later}");
        AssertDone(await RunAsync($"job import {Db} c --route hook", "delay_ms,lane\n3600000,k"));

        Assert.Equal(["3000 False"], await ListAsync($"lane list {Db}", "gap_ms", "fixed_limits"));
    }

    [Fact]
    public async Task The_limits_of_an_operator_hold_until_they_are_reset()
    {
        await CreateRouteAsync();
        AssertRefused("Give --concurrency or --gap", await Tm.RunAsync($"lane set {Db} c k"), status: 2);

        await Tm.OutputAsync($"lane set {Db} c k --concurrency 4");
        await Tm.OutputAsync($"job create {Db} c --lane k --lane-concurrency 2 {Later}");
        var lane = JsonElement.Parse(await Tm.OutputAsync($"lane get {Db} c k -o json"));
        var reset = JsonElement.Parse(await Tm.OutputAsync($"lane reset {Db} c k -o json"));

        Assert.Equal(4, lane.GetProperty("concurrency").GetInt32());
        Assert.True(lane.GetProperty("fixed_limits").GetBoolean());
        Assert.False(reset.GetProperty("fixed_limits").GetBoolean());
    }

    [Fact]
    public async Task A_short_blocked_lane_is_listed_first_and_any_lane_is_found_by_its_key()
    {
        await Tm.OutputAsync($"route set {Db} hook --pull");
        var idle = Enumerable.Range(0, 440).Select(static number => $"3600000,idle-{number / 4}");
        var file = string.Join('\n', ["delay_ms,lane", .. idle, "0,blocked", "0,blocked", "3600000,z", "3600000,z"]);
        AssertDone(await RunAsync($"job import {Db} c --route hook", file));

        var list = await Tm.OutputAsync($"lane list {Db} --limit 1");

        Assert.Matches(@"(?s)WAITING_SINCE.*FIXED_LIMITS\nc +blocked .* 20\d\d-\d\d-\d\dT", list);
        AssertRefused("has not failed", await Tm.RunAsync($"lane free {Db} c z"));
    }

    [Fact]
    public async Task A_job_that_cannot_run_now_gets_a_warning_on_the_standard_error()
    {
        var day = TimeProvider.System.GetUtcNow().AddDays(3).DayOfWeek.ToString()[..3];
        await Tm.OutputAsync($"route set {Db} hook --pull --open '{day} 09:00-17:00'");
        await Tm.OutputAsync($"job create {Db} c --id a {Later}");

        var result = await Tm.RunAsync($"job run {Db} c a");

        AssertDone(result);
        Assert.Matches("^Warning: .*closed", result.Errors);
        Assert.DoesNotContain("closed", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bulk_run_names_the_lanes_as_a_reason_for_skipped_jobs()
    {
        await Tm.OutputAsync($"route set {Db} hook --pull");
        await Tm.OutputAsync($"job create {Db} c --lane k {Later}");

        AssertRefused("scheduled job of a lane", await Tm.RunAsync($"job run {Db} --all --yes"));
    }

    [Fact]
    public async Task An_import_prints_each_warning_once()
    {
        await CreateRouteAsync();
        await Tm.OutputAsync($"lane set {Db} c k --concurrency 4");

        var result = await RunAsync(
            $"job import {Db} c --route hook", "delay_ms,lane,lane.concurrency\n3600000,k,2\n3600000,k,2");

        AssertDone(result);
        Assert.Single(result.Errors.Split('\n'), static line => line.StartsWith("Warning: ", StringComparison.Ordinal));
    }
}
