using System.Text.Json.Nodes;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Backups;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>A restore into a cluster that is in use undoes nothing that was decided after the backup.</summary>
public sealed class NewerDecisionTests(TutorialNode node) : IClassFixture<TutorialNode>, IDisposable
{
    private const string Old = "http://127.0.0.1:9/old";
    private const string New = "http://127.0.0.1:9/new";
    private const string Yearly = "--route hook --cron @yearly";
    private readonly TmShell _tm = new(node.Url);

    public void Dispose() => _tm.Dispose();

    [Theory]
    [InlineData("moved", "", New, false)]
    [InlineData("rolled-back", "--replace-routes", Old, true)]
    public async Task A_route_that_has_moved_stays_unless_the_operator_replaces_it(
        string db, string option, string url, bool isPaused)
    {
        await RunAsync($"route set {db} hook --webhook-url {Old}", $"backup create ~/backup --db {db}");
        await RunAsync($"route set {db} hook --webhook-url {New}");

        var restore = await _tm.RunAsync($"backup restore ~/backup --db {db} --overdue send {option}");

        var route = await ReadAsync($"route get {db} hook");
        Assert.Equal((url, isPaused), ((string?)route["webhook_url"], (bool)route["paused"]!));
        Assert.Contains(isPaused ? $"tm route resume {db} hook" : $"route {db}/hook", restore.Errors);
    }

    [Theory]
    [InlineData("plain", "")]
    [InlineData("silent", "--stayed-paused")]
    [InlineData("revived", "--cancelled")]
    public async Task A_missing_job_is_in_doubt(string db, string option)
    {
        await RunAsync($"route set {db} hook --pull --paused true");
        await RunAsync(
            $"job create {db} orders --id gone --route hook --in 1h",
            $"job create {db} orders --id cancelled --route hook --in 1h",
            $"backup create ~/backup --db {db}",
            $"job cancel {db} orders --all --yes",
            $"job delete {db} orders --id-prefix gone --yes");

        var restore = await _tm.RunAsync($"backup restore ~/backup --db {db} {option}");

        Assert.Equal("in_doubt", (string?)(await ReadAsync($"job get {db} orders gone"))["reason"]);
        Assert.Equal(option == "--cancelled" ? "scheduled" : "cancelled", await StateAsync(db, "cancelled"));
        Assert.Contains("(1 in doubt)", restore.Output);
        Assert.Contains($"tm job redrive {db} --reason in_doubt", restore.Errors);
    }

    [Fact]
    public async Task Resuming_a_backup_leaves_a_later_pause()
    {
        await RunAsync("route set held hook --pull", "route set held lost --pull", "backup create ~/backup --db held");
        await RunAsync("route pause held hook", "route delete held lost");

        await RunAsync("backup restore ~/backup --db held", "backup resume ~/backup --db held");

        Assert.True((bool)(await ReadAsync("route get held hook"))["paused"]!);
        Assert.False((bool)(await ReadAsync("route get held lost"))["paused"]!);
    }

    [Fact]
    public async Task A_deleted_schedule_comes_back_paused_and_only_an_active_one_is_to_be_resumed()
    {
        await RunAsync("route set timed hook --pull", $"schedule set timed c 'a;b' {Yearly}");
        await RunAsync($"schedule set timed c held {Yearly}", "schedule pause timed c held");
        await RunAsync($"schedule set timed timemachine-declarations app {Yearly}");
        var backup = await _tm.RunAsync("backup create ~/backup --db timed");
        await RunAsync("schedule delete timed c 'a;b'", "schedule delete timed c held");
        await RunAsync("schedule delete timed timemachine-declarations app");

        var restore = await _tm.RunAsync($"backup restore ~/backup --db timed --url {node.Url}");

        Assert.Equal("paused", (string?)(await ReadAsync("schedule get timed c 'a;b'"))["state"]);
        var hint = Assert.Single(restore.Errors.Split('\n'), static line => line.Contains("tm schedule resume"));
        Assert.Matches($"^  tm schedule resume timed c ['\"]a;b['\"] --url {node.Url}$", hint);
        Assert.All([backup.Errors, restore.Output], static text => Assert.Contains("2 schedules", text));
    }

    [Fact]
    public async Task A_schedule_that_was_resumed_or_defined_anew_stays_active()
    {
        await RunAsync("route set going hook --pull");
        await RunAsync($"schedule set going c resumed {Yearly}", "schedule pause going c resumed");
        await RunAsync($"schedule set going c other {Yearly}", "schedule pause going c other");
        await RunAsync("backup create ~/backup --db going", "schedule resume going c resumed");
        await RunAsync("schedule delete going c other", "schedule set going c other --route hook --cron @monthly");

        var restore = await _tm.RunAsync("backup restore ~/backup --db going");

        foreach (var id in (string[])["resumed", "other"])
        {
            Assert.Equal("active", (string?)(await ReadAsync($"schedule get going c {id}"))["state"]);
            Assert.Contains($"schedule going/c/{id}", restore.Errors);
        }
    }

    [Fact]
    public async Task A_job_from_stopped_nodes_runs_on_a_route_that_is_younger_than_the_job()
    {
        await RunAsync("route set young hook --pull", "job create young orders --id a --route hook --at -1h");
        await RunAsync("backup create ~/backup --db young", "job delete young orders --all --yes");
        await RunAsync("route delete young hook", "route set young hook --pull");

        await RunAsync("backup restore ~/backup --db young --overdue send --stayed-stopped");

        using var probe = new Hosting.NodeProbe(node.Url.ToString());
        var pulled = await probe.SendAsync(HttpMethod.Post, "/route/young/hook/pull", """{"wait_ms":20000}""");
        Assert.Contains("\"id\":\"a\"", pulled.Text);
    }

    [Fact]
    public async Task Resuming_a_backup_resumes_and_counts_only_the_routes_that_the_restore_has_paused()
    {
        string[] ids = ["active", "paused", "lost", "corrected", "held", "switched", "edited"];
        await RunAsync([.. ids.Select(static id => $"route set later {id} --pull")]);
        await RunAsync(["backup create ~/backup --db later", .. ids[2..].Select(id => $"route delete later {id}")]);
        await RunAsync("backup restore ~/backup --db later", "route pause later paused", "route pause later held");
        await RunAsync("route resume later switched", "route pause later switched");
        await RunAsync("route set later corrected --pull --attempts-max 3");
        await RunAsync("route set later edited --pull --paused true");

        var resume = await _tm.RunAsync("backup resume ~/backup --db later");

        var routes = (await ReadAsync("route list later")).AsArray();
        var paused = routes.Where(static route => (bool)route!["paused"]!).Select(static route => $"{route!["id"]}");
        Assert.Equal(["edited", "held", "paused", "switched"], paused);
        Assert.All(paused, id => Assert.Contains($"tm route resume later {id}", resume.Errors));
        Assert.Contains("resumed: 2 routes", resume.Output);
    }

    [Theory]
    [InlineData("declared", "{type: pull, paused: true}", true)]
    [InlineData("undeclared", "{type: pull}", false)]
    public async Task Resuming_a_backup_leaves_a_pause_that_a_file_has_declared(string db, string route, bool isPaused)
    {
        var file = $"databases: {{{db}: {{routes: {{hook: {route}}}}}}}";
        await File.WriteAllTextAsync(Path.Combine(_tm.Directory, "file"), file, TestContext.Current.CancellationToken);
        await RunAsync($"route set {db} hook --pull", $"backup create ~/backup --db {db}", $"route delete {db} hook");
        await RunAsync($"backup restore ~/backup --db {db}");

        await RunAsync("apply ~/file", $"backup resume ~/backup --db {db}");

        Assert.Equal(isPaused, (bool)(await ReadAsync($"route get {db} hook"))["paused"]!);
        Assert.Empty((await ReadAsync("apply ~/file --dry-run")).AsArray());
    }

    [Fact]
    public async Task Resuming_a_backup_leaves_a_pause_that_comes_after_it_has_read_the_route()
    {
        await RunAsync("route set raced hook --pull", "backup create ~/backup --db raced", "route delete raced hook");
        await RunAsync("backup restore ~/backup --db raced");
        using var tm = new TmShell(node.Url)
        {
            Handler = new BeforeRouteChange(() => RunAsync("route pause raced hook")),
        };

        var resume = await tm.RunAsync($"backup resume '{_tm.Directory}/backup' --db raced");

        Assert.True((bool)(await ReadAsync("route get raced hook"))["paused"]!);
        Assert.Contains("tm route resume raced hook", resume.Errors);
    }

    [Fact]
    public async Task A_route_that_is_rolled_back_keeps_the_pause_of_its_operator()
    {
        await RunAsync("route set back hook --pull", "backup create ~/backup --db back", "route pause back hook");

        await RunAsync("backup restore ~/backup --db back --replace-routes", "backup resume ~/backup --db back");

        Assert.True((bool)(await ReadAsync("route get back hook"))["paused"]!);
    }

    [Fact]
    public async Task A_lane_with_jobs_keeps_its_limits_and_each_other_lane_that_gets_limits_is_named()
    {
        string[] lanes = ["live", "empty", "same"];
        using var probe = new Hosting.NodeProbe(node.Url.ToString());
        await RunAsync(["route set laned hook --pull", .. lanes.Select(id => $"lane set laned c {id} --gap 5s")]);
        await probe.SendAsync(
            HttpMethod.Put, "/job/laned/c/%7Blive%7Da", """{"route":"hook","delay_ms":3600000,"lane":{}}""");
        await RunAsync("backup create ~/backup --db laned", "lane reset laned c live", "lane reset laned c empty");

        var restore = await _tm.RunAsync("backup restore ~/backup --db laned");

        Assert.NotEqual(5_000, (int?)(await ReadAsync("lane get laned c live"))["gap_ms"]);
        Assert.Equal(5_000, (int?)(await ReadAsync("lane get laned c empty"))["gap_ms"]);
        Assert.Contains("lane laned/c/live", restore.Errors);
        Assert.Contains("tm lane reset laned c empty", restore.Errors);
        Assert.DoesNotContain("same", restore.Errors);
    }

    [Theory]
    [InlineData("replaced", true)]
    [InlineData("dropped", false)]
    public async Task A_job_that_had_lost_its_route_stays_older_than_the_new_one(string db, bool isBackBeforeBackup)
    {
        string[] steps = [$"route set {db} hook --pull", $"backup create ~/backup --db {db}"];
        await RunAsync(steps[0], $"job create {db} orders --id orphan --route hook --in 1h");
        await RunAsync($"route delete {db} hook --force");
        await RunAsync(isBackBeforeBackup ? steps : [steps[1], steps[0]]);
        await RunAsync($"job delete {db} orders --all --yes");

        await RunAsync($"backup restore ~/backup --db {db} --stayed-stopped");

        await RunAsync(steps[1]);
        await using var content = File.OpenRead(Path.Combine(_tm.Directory, "backup"));
        var file = await BackupFile.CheckAsync(content, "backup");
        var route = Assert.Single((await PagesAsync(file, "routes")).SelectMany(static page => page.Routes));
        var creations = new Dictionary<RouteKey, Core.Primitives.CommandNumber> { [route.Key] = route.Created };
        Assert.Single(await PagesAsync(file, "jobs"), page => page.EncodeWithOrphans(creations) is not null);
    }

    private static async Task<List<BackupPage>> PagesAsync(BackupFile file, string kind) =>
        await file.PagesAsync(kind).Select(PageOf).ToListAsync(TestContext.Current.CancellationToken);

    private static BackupPage PageOf(string data)
    {
        _ = BackupPage.TryRead(Convert.FromBase64String(data), out var page);
        return page!;
    }

    private async Task RunAsync(params string[] lines)
    {
        foreach (var line in lines)
        {
            await _tm.OutputAsync(line);
        }
    }

    private async Task<string?> StateAsync(string db, string id) =>
        (string?)(await ReadAsync($"job get {db} orders {id}"))["state"];

    private async Task<JsonNode> ReadAsync(string line) => JsonNode.Parse(await _tm.OutputAsync(line + " -o json"))!;
}
