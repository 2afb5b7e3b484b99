using System.Text.RegularExpressions;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class ApplyTests(TutorialNode node) : FileTests(node)
{
    private const string Secret = "whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz";
    private const string Root = "databases:\n  $DB:\n";
    private const string Routes = Root + "    routes:\n      hook:\n        webhook_url: http://127.0.0.1:9/\n";

    private const string OneSchedule =
        Routes + "    schedules:\n      c:\n        a:\n          route: hook\n          ";

    private const string Whole = Routes + """
              work:
                type: pull
                backoff_max_ms: 500
                paused: true
            schedules:
              reports:
                daily:
                  cron: "30 9 * * MON-FRI"
                  time_zone: Europe/Berlin
                  start_at: "2090-01-01T00:00:00Z"
                  route: hook
                  meta:
                    price: 1.50
                    zip: "007"
                  paused: true

        """;

    [Fact]
    public async Task An_applied_file_is_exported_as_it_was_and_changes_nothing_again()
    {
        var dryRun = await RunAsync("apply --dry-run", Whole);
        Assert.Empty(await ListAsync($"route list {Db}"));
        var applied = await RunAsync("apply", Whole);

        AssertDone(applied);
        Assert.Equal(dryRun.Output, applied.Output);
        Assert.Equal(Whole.Replace("$DB", Db, StringComparison.Ordinal), await Tm.OutputAsync($"export {Db}"));
        await AssertNoChangeAsync(Whole);
        await AssertNoChangeAsync(await Tm.OutputAsync($"export {Db} -o json"));
    }

    [Theory]
    [InlineData("dates: [2091-01-05T09:00, '2090-01-05T09:00:00']\n          exclude_dates: [2090-12-24, 2090-01-01]")]
    [InlineData("every_ms: &hour 3600000\n          <<: {end_at: 2090-01-01T01:00+01:00, jitter_ms: *hour}")]
    [InlineData("<<: {cron: '0 9 * * MON, WED', time_zone: Tokyo Standard Time, tags: {b: x, a: z}, missed: latest}")]
    [InlineData("<<: {cron: '0 0 9 ? * 2-6', dialect: quartz, pause_with_route: true}")]
    [InlineData("<<: {interval: 2, unit: weeks, anchor_local: 2090-01-02T09:00, pause_with_route: false}")]
    public async Task Another_spelling_of_the_same_schedule_is_no_change(string fields)
    {
        AssertDone(await RunAsync("apply", OneSchedule + fields));

        await AssertNoChangeAsync(OneSchedule + fields);
        await AssertNoChangeAsync(await Tm.OutputAsync($"export {Db}"));
        await AssertNoChangeAsync(await Tm.OutputAsync($"schedule list {Db} -o csv"));
    }

    [Fact]
    public async Task Absent_fields_are_reset_but_credentials_and_a_pause_stay_and_are_never_printed()
    {
        var first = await RunAsync("apply", Routes + "        <<: "
            + $"{{secrets: [{Secret}], headers: [{{name: A, value: whsec}}], paused: true, rate_per_s: 5}}");
        await AssertNoChangeAsync(await Tm.OutputAsync($"route get {Db} hook -o json"));

        var second = await RunAsync("apply", Routes);

        Assert.Equal($"update route {Db}/hook\n  rate_per_s: 5 -> (none)\n", second.Output);
        Assert.Equal(
            ["""1 [{"name":"A"}] True -"""],
            await ListAsync($"route list {Db}", "secret_count", "headers", "paused", "rate_per_s"));
        Assert.DoesNotContain("whsec", $"{first}{await Tm.RunAsync($"export {Db}")}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Of_several_merged_mappings_the_earlier_one_wins()
    {
        const string Anchors = "x-a: &slow {timeout_ms: 7, rate_per_s: 1}\nx-b: &all {timeout_ms: 8, concurrency: 2}\n";

        AssertDone(await RunAsync("apply", Anchors + Routes + "        <<: [*slow, *all]\n        rate_per_s: 3"));

        Assert.Equal(["7 2 3"], await ListAsync($"route list {Db}", "timeout_ms", "concurrency", "rate_per_s"));
    }

    [Theory]
    [InlineData("json")]
    [InlineData("ndjson")]
    [InlineData("csv")]
    public async Task Each_list_can_be_edited_and_applied(string format)
    {
        await Tm.OutputAsync($"route set {Db} 42 --pull --rate 765");
        await Tm.OutputAsync($"schedule set {Db} 1 2 --cron @yearly --route 42 --keep-last 765 --data '[ 1.50 ]'");
        await Tm.OutputAsync($"database set {Db} --jobs-max {(format == "csv" ? 765 : 9)}");

        // A change of limits takes a second, so one format stands for all.
        string[] lists = [$"route list {Db}", $"schedule list {Db}", "database list"];
        foreach (var list in format == "csv" ? lists : lists[..2])
        {
            var text = await Tm.OutputAsync($"{list} -o {format}");
            var result = await RunAsync("apply", Regex.Replace(text, @"\b765\b", "766"));

            AssertDone(result);
            Assert.Matches(@"^update .*\n  \w+: 765 -> 766\n$", result.Output);
        }

        Assert.Equal(["766 [ 1.50 ]"], await ListAsync($"schedule list {Db}", "keep_last", "meta"));
    }

    [Fact]
    public async Task Pruning_asks_stays_within_the_file_and_keeps_a_route_with_jobs()
    {
        AssertDone(await RunAsync("apply", Whole));
        await CreateRouteAsync("alerts");
        await Tm.OutputAsync($"route set {Db} busy --pull --on-dead alerts");
        await Tm.OutputAsync($"route set {Db}-other hook --pull");
        await Tm.OutputAsync($"job create {Db} c --route busy --in 9d");
        await Tm.OutputAsync($"schedule set {Db} other stays --cron @yearly --route hook");
        await AssertNoChangeAsync(Root + "    schedules: {}");

        AssertRefused("deletes 4", await RunAsync("apply --prune", Routes + "    schedules: {reports: {}}"), 2);
        AssertRefused("Nothing was changed.", await Tm.RunAsync("apply ~/file --prune", typed: "no"));
        Assert.Equal(["daily", "stays"], await ListAsync($"schedule list {Db}", "id"));
        AssertRefused("busy is kept", await Tm.RunAsync("apply ~/file --prune", typed: "yes"));

        Assert.Equal(["stays"], await ListAsync($"schedule list {Db}", "id"));
        Assert.Equal(["alerts", "busy", "hook"], await ListAsync($"route list {Db}", "id"));
        Assert.Equal(["hook"], await ListAsync($"route list {Db}-other", "id"));
    }

    [Fact]
    public async Task A_copy_of_an_interval_has_the_same_times()
    {
        AssertDone(await RunAsync("apply", OneSchedule + "every_ms: 1209600000"));
        var export = await Tm.OutputAsync($"export {Db}");

        AssertDone(await RunAsync("apply", export.Replace(Db, $"{Db}-copy", StringComparison.Ordinal)));

        Assert.Contains("anchor_at", export, StringComparison.Ordinal);
        Assert.Equal(
            await ListAsync($"schedule list {Db}", "next"), await ListAsync($"schedule list {Db}-copy", "next"));
    }

    [Fact]
    public async Task A_list_deletes_nothing_and_does_not_end_a_later_pause()
    {
        await CreateRouteAsync();
        var list = await Tm.OutputAsync($"route list {Db} -o json");
        await Tm.OutputAsync($"route pause {Db} hook");

        AssertRefused("A list may be incomplete", await RunAsync("apply --prune --yes", list), 2);
        AssertRefused("has changed since it was listed", await RunAsync("apply", list));
    }

    [Theory]
    [InlineData(OneSchedule + "<<: {cron: '@daily', delay_ms: 60000}", "delay_ms cannot be set")]
    [InlineData("", "The file is empty.")]
    [InlineData(Routes + "        <<: [{paused: true}, 1]", "line 6, column 9: << must be followed by a mapping")]
    [InlineData(Root + "    routes:", "or {} for none")]
    [InlineData(Routes + "    schedule: {}", "finished_retention_ms, but has 'schedule'")]
    [InlineData(Routes + "      hook: {}", "line 6, column 7: hook is given twice.")]
    [InlineData("databases:\n\tshop:\n    routes: {}", "line 2, column 1: Indent with spaces")]
    [InlineData("db,id,type\n$DB,,", "line 2: id is missing.")]
    [InlineData("db;id;type;timeout_ms\n$DB;a;pull;60.000", "line 2, column 4: timeout_ms '60.000' can be 60 or")]
    [InlineData(Routes + "\tpaused: true", "Indent with spaces")]
    [InlineData(Routes + "      b: {type: pull, timeout: 1}", "/b: timeout is not a field of a route")]
    [InlineData(OneSchedule + "cron: */5 * * * *", "Put a value in quotes if it begins with *")]
    [InlineData(OneSchedule + "cron: 61 * * * *", "/c/a: cron ")]
    [InlineData(OneSchedule + "dates: [2001-01-01T00:00]", "a time in the future")]
    [InlineData(OneSchedule + "meta: {zip: 007}", "line 10, column 23: This can be text or a number.")]
    [InlineData(Routes + "    schedules: {c: {a: {cron: '@daily', route: none}}}", "has no route \"none\"")]
    public async Task A_file_with_an_error_changes_nothing(string file, string message)
    {
        AssertRefused(message, await RunAsync("apply", file));

        Assert.Empty(await ListAsync($"route list {Db}"));
    }

    private async Task AssertNoChangeAsync(string file) => Assert.Equal(
        new TmResult(0, "", "There is nothing to change.\n"),
        await RunAsync(file.Contains("databases", StringComparison.Ordinal) ? "apply --prune" : "apply", file));
}
