using System.Net;
using System.Text.Json.Nodes;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>A restore tells a new cluster from one that is in use.</summary>
[Extended]
public sealed class NewClusterTests : IAsyncLifetime
{
    private readonly NodePlace _oldPlace = new();
    private readonly NodePlace _place = new();
    private RunningNode _old = null!;
    private TmShell _tm = null!;

    private string Backup => $"'{_tm.Directory}/backup'";

    public async ValueTask InitializeAsync()
    {
        _old = new RunningNode(_oldPlace, "--Webhooks:AllowLoopback=true");
        _tm = new TmShell(new Uri(_oldPlace.Url));
        await _old.WaitForNewestLevelAsync();
        await _tm.OutputAsync("route set shop work --pull");
        await _tm.OutputAsync("job create shop orders --id a --route work --in 1h");
    }

    public async ValueTask DisposeAsync()
    {
        await _old.DisposeAsync();
        _tm.Dispose();
        _place.Dispose();
        _oldPlace.Dispose();
    }

    [Fact]
    public async Task A_cluster_whose_only_route_was_deleted_is_not_new()
    {
        await _tm.OutputAsync($"backup create {Backup}");
        await _tm.OutputAsync("job delete shop orders --all --yes");
        await _tm.OutputAsync("route delete shop work");

        await _tm.OutputAsync($"backup restore {Backup} --db shop");

        Assert.Equal("in_doubt", (string?)(await ReadAsync(_tm, "job get shop orders a"))["reason"]);
    }

    [Fact]
    public async Task A_new_key_does_not_make_the_cluster_of_the_backup_new()
    {
        await _tm.OutputAsync($"backup create {Backup}");
        await _tm.OutputAsync("job delete shop orders --all --yes");
        await _tm.OutputAsync("route delete shop work");
        await _tm.OutputAsync("key create later --scope read:shop");

        var restore = await _tm.RunAsync($"backup restore {Backup}");

        Assert.Contains("has been in use", restore.Errors);
    }

    [Fact]
    public async Task A_wrong_database_leaves_the_cluster_new()
    {
        await _tm.OutputAsync($"backup create {Backup}");
        await using var node = new RunningNode(_place);
        await node.WaitForNewestLevelAsync();
        using var tm = new TmShell(new Uri(_place.Url));

        foreach (var name in (string[])["shpo", "sohp", "hsop"])
        {
            Assert.Contains("contains no database", (await tm.RunAsync($"backup restore {Backup} --db {name}")).Errors);
        }

        await tm.OutputAsync($"backup restore {Backup}");
        Assert.Equal("scheduled", (string?)(await ReadAsync(tm, "job get shop orders a"))["state"]);
    }

    [Fact]
    public async Task A_repeated_restore_of_a_used_cluster_names_what_the_first_one_has_paused()
    {
        await _tm.OutputAsync("schedule set shop reports nightly --route work --cron @yearly");
        await _tm.OutputAsync($"backup create {Backup}");
        await using var node = new RunningNode(_place);
        await node.WaitForNewestLevelAsync();
        using var broken = new TmShell(new Uri(_place.Url)) { Handler = new EndsAfterRoutes() };
        using var tm = new TmShell(new Uri(_place.Url));
        await tm.OutputAsync("route set other work --pull");

        var interrupted = await broken.RunAsync($"backup restore {Backup} --merge");
        var second = await tm.RunAsync($"backup restore {Backup} --merge");
        var third = await tm.RunAsync($"backup restore {Backup} --merge");

        Assert.Equal((1, 0, 0), (interrupted.Status, second.Status, third.Status));
        Assert.Contains("tm route resume shop work", second.Errors);
        Assert.Contains("tm schedule resume shop reports nightly", third.Errors);
    }

    [Fact]
    public async Task An_interrupted_restore_of_a_new_cluster_goes_on_and_cannot_be_resumed_before()
    {
        await _tm.OutputAsync($"backup create {Backup}");
        await using var node = new RunningNode(_place);
        await node.WaitForNewestLevelAsync();
        using var broken = new TmShell(new Uri(_place.Url)) { Handler = new EndsAfterRoutes() };
        using var tm = new TmShell(new Uri(_place.Url));

        var interrupted = await broken.RunAsync($"backup restore {Backup}");
        var early = await tm.RunAsync($"backup resume {Backup}");
        await tm.OutputAsync($"backup restore {Backup}");

        Assert.Equal((1, 1), (interrupted.Status, early.Status));
        Assert.Equal("scheduled", (string?)(await ReadAsync(tm, "job get shop orders a"))["state"]);
        Assert.Equal("shop", (string?)Assert.Single((await ReadAsync(tm, "database list")).AsArray())!["db"]);
        Assert.Contains("not empty", (await tm.RunAsync($"backup restore {Backup}")).Errors);
    }

    [Fact]
    public async Task A_pause_survives_although_an_application_has_created_the_route_and_the_schedule_again()
    {
        const string Declare = "schedule set shop reports nightly --route work --cron";
        await _tm.OutputAsync($"{Declare} @yearly");
        await _tm.OutputAsync("schedule pause shop reports nightly");
        await _tm.OutputAsync("route pause shop work");
        await _tm.OutputAsync($"backup create {Backup}");
        await using var node = new RunningNode(_place);
        await node.WaitForNewestLevelAsync();
        using var tm = new TmShell(new Uri(_place.Url));
        await tm.OutputAsync("route set shop work --pull");
        await tm.OutputAsync($"{Declare} @yearly");

        await tm.OutputAsync($"backup restore {Backup} --merge");

        Assert.Equal(("paused", true), await ReadPausesAsync(tm));
        await tm.OutputAsync("schedule resume shop reports nightly");
        await tm.OutputAsync("route resume shop work");
        await tm.OutputAsync($"backup restore {Backup} --merge");
        Assert.Equal(("active", false), await ReadPausesAsync(tm));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("--stayed-stopped", false)]
    [InlineData("--merge", true)]
    public async Task A_schedule_that_had_lost_its_route_does_not_run_on_the_new_one(string option, bool isInUse)
    {
        await _tm.OutputAsync("schedule set shop reports orphan --route work --cron @yearly");
        await _tm.OutputAsync("route delete shop work --force");
        await _tm.OutputAsync("route set shop work --pull");
        await _tm.OutputAsync("schedule set shop reports nightly --route work --cron @yearly");
        await _tm.OutputAsync($"backup create {Backup}");
        await using var node = new RunningNode(_place);
        await node.WaitForNewestLevelAsync();
        using var tm = new TmShell(new Uri(_place.Url));
        if (isInUse)
        {
            await tm.OutputAsync("route set other work --pull");
        }

        var restore = await tm.RunAsync($"backup restore {Backup} {option}");

        Assert.Equal("paused", (string?)(await ReadAsync(tm, "schedule get shop reports orphan"))["state"]);
        Assert.Equal((isInUse ? "paused" : "active", true), await ReadPausesAsync(tm));
        Assert.Contains("by a forced delete, so they are paused:\n  schedule shop/reports/orphan\n", restore.Errors);
        Assert.DoesNotContain("tm schedule resume shop reports orphan", restore.Errors);
    }

    [Theory]
    [InlineData("true", "", "unknown", 1)]
    [InlineData("true", "--stayed-paused", "scheduled", 0)]
    [InlineData("true", "--stayed-stopped", "scheduled", 0)]
    [InlineData("false", "--stayed-paused", "unknown", 1)]
    [InlineData("false", "--stayed-stopped", "scheduled", 0)]
    public async Task The_operator_decides_whether_an_overdue_job_counts_as_attempted(
        string paused, string option, string state, int attemptCount)
    {
        await _tm.OutputAsync($"route set shop once --pull --mode at_most_once --paused {paused}");
        await _tm.OutputAsync("job create shop orders --id due --route once --at -1h");
        await _tm.OutputAsync($"backup create {Backup}");
        await using var node = new RunningNode(_place);
        await node.WaitForNewestLevelAsync();
        using var tm = new TmShell(new Uri(_place.Url));

        var restore = await tm.RunAsync($"backup restore {Backup} --overdue send {option}");

        var job = await ReadAsync(tm, "job get shop orders due");
        Assert.Equal((state, attemptCount), ((string?)job["state"], (int)job["attempt_count"]!));
        Assert.NotEqual("in_doubt", (string?)job["reason"]);
        Assert.Equal(option == "", restore.Errors.Contains("add --stayed-paused", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_cluster_that_has_just_started_resumes_its_routes_once()
    {
        await _tm.OutputAsync("route set hooks hook --webhook-url http://127.0.0.1:9/");
        await _tm.OutputAsync($"backup create {Backup} --db hooks");
        await using var node = new RunningNode(_place);
        using var tm = new TmShell(new Uri(_place.Url));
        await tm.OutputAsync($"backup restore {Backup}");

        var first = await tm.OutputAsync($"backup resume {Backup}");
        await tm.OutputAsync("route pause hooks hook");
        var second = await tm.OutputAsync($"backup resume {Backup}");

        Assert.Equal(("resumed: 1 route", "resumed: 0 routes"), (first.Trim(), second.Trim()));
        Assert.True((bool)(await ReadAsync(tm, "route get hooks hook"))["paused"]!);
    }

    [Fact]
    public async Task The_number_of_jobs_in_doubt_is_that_of_a_search()
    {
        await _tm.OutputAsync("route set store work --pull");
        for (var number = 0; number < 20; number++)
        {
            await PutAsync($"shop/orders/b-{number}", "");
            await PutAsync($"shop/orders/c-{number}", "");
            await PutAsync($"store/orders/%7B{number}%7Da", ""","lane":{}""");
            await PutAsync($"store/orders/%7B{number}%7Db", ""","lane":{}""");
        }

        await _tm.OutputAsync("job cancel shop orders --id-prefix c- --yes");
        await _tm.OutputAsync($"backup create {Backup}");
        await _tm.OutputAsync("job delete shop orders --all --yes");
        await _tm.OutputAsync("job delete store orders --all --yes");

        var restore = await _tm.OutputAsync($"backup restore {Backup} --merge");

        Assert.Equal(21, (await ReadAsync(_tm, "job search shop --reason in_doubt")).AsArray().Count);
        Assert.Equal(40, (await ReadAsync(_tm, "job search store --reason in_doubt")).AsArray().Count);
        Assert.Contains("81 jobs (61 in doubt)", restore);

        Task PutAsync(string path, string lane) =>
            _old.Probe.SendAsync(HttpMethod.Put, $"/job/{path}", $$"""{"route":"work","delay_ms":3600000{{lane}}}""");
    }

    private static async Task<(string?, bool)> ReadPausesAsync(TmShell tm) => (
        (string?)(await ReadAsync(tm, "schedule get shop reports nightly"))["state"],
        (bool)(await ReadAsync(tm, "route get shop work"))["paused"]!);

    private static async Task<JsonNode> ReadAsync(TmShell tm, string line) =>
        JsonNode.Parse(await tm.OutputAsync(line + " -o json"))!;

    /// <summary>Refuses each page once the cluster has the route.</summary>
    private sealed class EndsAfterRoutes() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token)
        {
            using var read = new HttpRequestMessage(HttpMethod.Get, new Uri(request.RequestUri!, "/route/shop/work"));
            using var route = await base.SendAsync(read, token);
            return request.RequestUri!.AbsolutePath == "/restore" && route.IsSuccessStatusCode
                ? new(HttpStatusCode.BadRequest) { Content = new StringContent("""{"error":"No.","code":"E001"}""") }
                : await base.SendAsync(request, token);
        }
    }
}
