using System.Text.Json.Nodes;
using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

public sealed class JobTests(TutorialNode node) : IClassFixture<TutorialNode>, IAsyncLifetime
{
    private const string Secret = "whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz";
    private readonly TmShell _tm = new(node.Url);

    public async ValueTask InitializeAsync()
    {
        await _tm.OutputAsync("route set shop one --webhook-url http://127.0.0.1:9/");
        await _tm.OutputAsync("route set shop two --webhook-url http://127.0.0.1:9/");
    }

    public ValueTask DisposeAsync()
    {
        _tm.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Many_jobs_are_changed_only_after_a_confirmation_and_only_if_they_match()
    {
        await ImportAsync("bulk", JobOf("a", "one"), JobOf("b", "one"), JobOf("c", "two"));

        var dryRun = await _tm.RunAsync("job cancel shop bulk --route one --dry-run --yes");
        var unasked = await _tm.RunAsync("job cancel shop bulk --route one");
        var declined = await _tm.RunAsync("job cancel shop bulk --route one", typed: "no");
        Assert.Equal(["a", "b", "c"], await WaitingAsync("bulk"));
        var confirmed = await _tm.RunAsync("job cancel shop bulk --route one -o json", typed: "yes");

        Assert.Equal((0, 2, 1, 0), (dryRun.Status, unasked.Status, declined.Status, confirmed.Status));
        Assert.Contains("would cancel 2 jobs", dryRun.Errors, StringComparison.Ordinal);
        Assert.Equal(2, (int)JsonNode.Parse(confirmed.Output)!["changed"]!);
        Assert.Equal(["c"], await WaitingAsync("bulk"));
    }

    [Fact]
    public async Task An_error_names_the_option_of_a_field_only_if_their_names_differ()
    {
        var zone = await _tm.RunAsync("schedule preview --cron @daily --zone Nowhere");
        var cron = await _tm.RunAsync("schedule preview --cron @dayly");

        Assert.Equal((1, 1), (zone.Status, cron.Status));
        Assert.Contains("The option --zone sets time_zone.", zone.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("The option", cron.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_update_of_a_schedule_keeps_the_other_settings_and_prints_the_warning()
    {
        await _tm.OutputAsync("schedule set shop kept a --cron @yearly --zone Asia/Tokyo --route one --data 7");

        var update = await _tm.RunAsync("schedule update shop kept a --cron '0 9 29 2 *'");

        var stored = JsonNode.Parse(await _tm.OutputAsync("schedule get shop kept a -o json"))!;
        Assert.Equal("0 9 29 2 * Asia/Tokyo 7", $"{stored["cron"]} {stored["time_zone"]} {stored["meta"]}");
        Assert.StartsWith("Warning: This expression skips February", update.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stale_version_is_refused_with_the_current_one()
    {
        const string Create = "job create shop stale --id a --route one --at 2090-01-01T04:00Z -o json";
        var version = (long)JsonNode.Parse(await _tm.OutputAsync(Create))!["version"]!;

        var stale = await _tm.RunAsync($"job cancel shop stale a --if-version {version + 1}");

        Assert.Contains($"The current version is {version}.", stale.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_commands_of_the_page_about_schedules_succeed()
    {
        var page = await File.ReadAllLinesAsync(
            Path.Combine(Repository.Root, "docs", "schedules.md"), TestContext.Current.CancellationToken);
        var commands = page.Where(line => line.StartsWith("tm ", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(commands);
        foreach (var command in commands)
        {
            // Avoid the database "shop", which other tests use, and port 9000, where a demo may be listening.
            var isolated = command["tm ".Length..].Replace(" shop ", " guide ", StringComparison.Ordinal)
                .Replace(":9000/", ":9/", StringComparison.Ordinal);
            await _tm.OutputAsync(isolated);
        }
    }

    [Fact]
    public async Task Jobs_are_found_counted_and_moved_by_their_tags()
    {
        const string Tagged = """{"id":"a","route":"one","trigger_time":"2090-01-01T05:00Z","tags":{"c":"7"}}""";
        await ImportAsync("tags", Tagged, JobOf("b", "one"));
        await _tm.OutputAsync("job create shop tags --id c --route one --at 2090-01-01T04:00Z --tag c=7 --tag d=a=b");

        await _tm.OutputAsync("job move shop --tag c=7 --by -1h --yes");
        var found = await _tm.OutputAsync("job search shop --tag c=7 --state scheduled,dead");
        var count = await _tm.OutputAsync("job count shop tags --tag c=7,d=a=b");
        var due = await _tm.OutputAsync("job due shop tags --from 2090-01-01T00:00Z --step 4h");

        Assert.Matches("\ntags +c +scheduled +2090-01-01T03:00:00Z .*\ntags +a +scheduled .*\n$", found);
        Assert.Matches("^total +1\n", count);
        Assert.Matches("T00:00:00Z +1\n2090-01-01T04:00:00Z +1\n", due);
    }

    [Fact]
    public async Task An_import_names_the_lines_that_fail_and_can_be_repeated()
    {
        var malformed = await ImportAsync("import", JobOf("a", "one"), "", """{"id":"b","rout":"one"}""");
        Assert.Empty(await WaitingAsync("import"));
        var refused = await ImportAsync("import", JobOf("a", "one"), JobOf("b", "none"));
        var repeated = await ImportAsync("import", JobOf("a", "one"), JobOf("b", "one"));
        await _tm.OutputAsync("job cancel shop import a");
        var cancelled = await ImportAsync("import", JobOf("a", "one"));

        Assert.Equal((1, 1, 0, 1), (malformed.Status, refused.Status, repeated.Status, cancelled.Status));
        Assert.Contains("It is cancelled.", cancelled.Errors, StringComparison.Ordinal);
        Assert.StartsWith("line 3: rout is not a field", malformed.Errors, StringComparison.Ordinal);
        Assert.Contains("line 2: ", refused.Errors, StringComparison.Ordinal);
        Assert.Matches("created +1\nexisting +1\nfailed +0", repeated.Output);
    }

    [Fact]
    public async Task Each_format_shows_the_meta_byte_for_byte()
    {
        const string Meta = """{ "price": 1.50 }""";
        await _tm.OutputAsync(
            $"job create shop formats --id a --route one --at 2090-01-31T19:00+01:00 --data '{Meta}'");

        await _tm.OutputAsync("job move shop formats a --by 1d");
        var table = await _tm.OutputAsync("job get shop formats a");
        var lines = await _tm.OutputAsync("job list shop formats -o ndjson");

        Assert.Matches("\ntrigger_time +2090-02-01T18:00:00Z\n", table);
        Assert.All([table, lines], text => Assert.Contains(Meta, text, StringComparison.Ordinal));
        Assert.Equal("a", (string?)JsonNode.Parse(lines)!["id"]);
    }

    [Theory]
    [InlineData("search")]
    [InlineData("reasons")]
    public async Task An_empty_result_says_if_the_whole_database_is_empty(string command)
    {
        await _tm.OutputAsync("job create shop hints --route one --in 1d --data 1");

        var mistyped = await _tm.RunAsync($"job {command} shpo");
        var filtered = await _tm.RunAsync($"job {command} shop hints --state dead");

        Assert.Contains("The database 'shpo' has no jobs.", mistyped.Errors, StringComparison.Ordinal);
        Assert.Equal((0, 0, ""), (mistyped.Status, filtered.Status, filtered.Errors));
    }

    [Fact]
    public async Task A_limit_of_a_database_is_set_without_resetting_the_others()
    {
        await _tm.OutputAsync("database set limits --jobs-max 7 --routes-max 8");
        await _tm.OutputAsync("database set limits --claims-max 9 --reset routes-max");

        var limits = JsonNode.Parse(await _tm.OutputAsync("database get limits -o json"))!;

        Assert.Equal((7, null, 9), ((int?)limits["jobs_max"], (int?)limits["routes_max"], (int?)limits["claims_max"]));
    }

    [Fact, Extended]
    public Task The_tool_runs_a_cluster_and_a_listener_checks_its_webhooks() =>
        AssertRunsClusterAsync(AppContext.BaseDirectory);

    [Fact, Long]
    public async Task The_published_tool_runs_a_cluster_and_a_listener_checks_its_webhooks()
    {
        string[] publish =
        [
            "publish", Path.Combine(Repository.Root, "deploy", "Cli"), "-c", Programs.Configuration, "--no-build",
            "--disable-build-servers", "-m:1", "-o", _tm.Directory,
        ];
        using var publishing = new ChildProcess("dotnet", publish, new Dictionary<string, string>());
        Assert.True(await publishing.StatusAsync() == 0, publishing.Output);

        await AssertRunsClusterAsync(_tm.Directory);
    }

    private async Task AssertRunsClusterAsync(string toolDirectory)
    {
        var (port, listenPort) = (FreePorts.First(), FreePorts.First());
        string[] dev =
            ["dev", "--port", $"{port + 1}", "--listen-port", $"{port}", "--forward", $"http://127.0.0.1:{listenPort}"];
        using var listener = Start(toolDirectory, "listen", "--port", $"{listenPort}", "--secret", Secret);
        using var cluster = Start(toolDirectory, dev);
        await listener.WaitForOutputAsync("listening on");
        await cluster.WaitForOutputAsync("Try this");

        await _tm.OutputAsync("job count dev --profile dev --retry-for 0s");
        await _tm.OutputAsync($"route update dev catcher --secret {Secret} --profile dev");
        await _tm.OutputAsync("job create dev orders --id a/b --route catcher --in 0s --data 42 --profile dev");
        await cluster.WaitForOutputAsync("signature not checked, forwarded: 204, body 42");
        await listener.WaitForOutputAsync("signature valid, body 42");
        await cluster.TerminateAsync();

        Assert.Equal(0, await cluster.StatusAsync());
        Assert.Contains("webhook: job dev/orders/a/b, ", listener.Output, StringComparison.Ordinal);
        Assert.Equal(3, (await _tm.RunAsync("route list dev --profile dev --retry-for 0s")).Status);
    }

    private ChildProcess Start(string toolDirectory, params string[] args) => new(
        "dotnet",
        [Path.Combine(toolDirectory, "TimeMachine.Cli.dll"), .. args],
        new Dictionary<string, string> { ["TIME_MACHINE_PROFILES"] = _tm.Variables["TIME_MACHINE_PROFILES"]! });

    private static string JobOf(string id, string route) =>
        $$"""{"id":"{{id}}","route":"{{route}}","delay_ms":9000000}""";

    private Task<TmResult> ImportAsync(string collection, params string[] lines) =>
        _tm.RunAsync($"job import shop {collection} -", string.Join('\n', lines));

    private async Task<IEnumerable<string>> WaitingAsync(string collection) =>
        JsonNode.Parse(await _tm.OutputAsync($"job list shop {collection} --state scheduled -o json"))!.AsArray()
            .Select(job => (string)job!["id"]!).Order(StringComparer.Ordinal);
}
