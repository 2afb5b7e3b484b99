using System.Text.Json.Nodes;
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
