using System.Net;
using System.Text.Json.Nodes;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>Backups and restores of single databases in a cluster that is in use.</summary>
public sealed class BackupTests(TutorialNode node) : IClassFixture<TutorialNode>, IDisposable
{
    private const string Nowhere = "--webhook-url http://127.0.0.1:9/";
    private readonly TmShell _tm = new(node.Url);

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_backup_of_a_release_is_restored()
    {
        await _tm.OutputAsync($"backup restore '{BackupFileTests.Sample}' --db shop --overdue send");

        Assert.Equal("""{"order":1}""", (await ReadAsync("job get shop orders later"))["meta"]!.ToJsonString());
        Assert.Equal("0 0 1 1 *", (string?)(await ReadAsync("schedule get shop reports yearly"))["cron"]);
        Assert.Equal(777_777, (int)(await ReadAsync("database get shop"))["jobs_max"]!);
    }

    [Fact]
    public async Task Jobs_keep_their_webhook_ids_in_a_cluster_with_another_number_of_vnodes()
    {
        var file = Path.Combine(_tm.Directory, "moved");
        var ids = Enumerable.Range(0, 8).ToList();

        var before = await ReadIdsAsync(vnodeCount: 2,
        [
            $"route set moved hook {Nowhere}",
            .. ids.Select(static id => $"job create moved orders --id {id} --route hook --in 1h"),
            $"backup create '{file}' --db moved",
        ]);
        var after = await ReadIdsAsync(vnodeCount: 5, [$"backup restore '{file}' --db moved"]);

        Assert.Equal(before, after);

        async Task<List<string>> ReadIdsAsync(int vnodeCount, string[] commands)
        {
            using var place = new NodePlace();
            await using var own = new RunningNode(
                place, $"--Node:VNodes={vnodeCount}", "--Webhooks:AllowLoopback=true");
            using var tm = new TmShell(new Uri(own.Url));
            await own.WaitUntilReadyAsync();
            await own.WaitForNewestLevelAsync();
            foreach (var command in commands)
            {
                await tm.OutputAsync(command);
            }

            var found = new List<string>();
            foreach (var id in ids)
            {
                var job = JsonNode.Parse(await tm.OutputAsync($"job get moved orders {id} -o json"))!;
                found.Add(job["webhook_id"]!.GetValue<string>());
            }

            return found;
        }
    }

    [Fact]
    public async Task Only_a_good_backup_replaces_an_old_one()
    {
        var fingerprint = (string?)(await ReadAsync("cluster status"))["fingerprint"];
        var old = Path.Combine(_tm.Directory, $"db-rotated-{fingerprint}-000001-19700101T000000Z.backup");
        File.Copy(BackupFileTests.Sample, old);

        var failed = await _tm.RunAsync("backup create ~ --db rotated --keep 1");
        var afterFailure = Directory.GetFiles(_tm.Directory, "db-*");
        await _tm.OutputAsync($"route set rotated hook {Nowhere}");
        var written = await _tm.OutputAsync("backup create ~ --db rotated --keep 1");

        Assert.Equal((1, old), (failed.Status, Assert.Single(afterFailure)));
        Assert.Equal([written.Trim()], Directory.GetFiles(_tm.Directory, "db-*"));
    }

    [Fact]
    public async Task An_empty_mount_point_gets_no_backup()
    {
        var disk = Directory.CreateDirectory(Path.Combine(_tm.Directory, "disk")).FullName;
        await _tm.OutputAsync("backup create ~/disk --keep 2");
        Directory.Move(disk, disk + "-unmounted");
        Directory.CreateDirectory(disk);

        var run = await _tm.RunAsync("backup create ~/disk --keep 2");

        Assert.Equal(1, run.Status);
        Assert.Contains("Mount its disk", run.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(disk));
    }

    [Theory]
    [Extended]
    [InlineData(null, "", false)]
    [InlineData(null, "--allow-unsafe-disk", true)]
    [InlineData("Development", "", true)]
    public async Task Backups_are_kept_in_memory_only_on_purpose(string? environment, string option, bool isKept)
    {
        Suite.Require(Directory.Exists("/dev/shm"), "It needs /dev/shm.");
        var memory = Directory.CreateDirectory("/dev/shm/time-machine-" + Path.GetRandomFileName());
        _tm.Variables["DOTNET_ENVIRONMENT"] = environment;

        var run = await _tm.RunAsync($"backup create {memory} --keep 1 {option}");

        var fileCount = memory.GetFiles("*.backup").Length;
        memory.Delete(recursive: true);
        Assert.Equal((isKept, isKept), (run.Status == 0, fileCount == 1));
        Assert.Equal(!isKept, run.Errors.Contains("in memory (tmpfs)", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_database_keeps_its_limits()
    {
        await _tm.OutputAsync("database set limited --jobs-max 777777");
        await _tm.OutputAsync("backup create ~/backup --db limited");
        await _tm.OutputAsync("database set limited --jobs-max 5555555");

        var restore = await _tm.RunAsync("backup restore ~/backup --db limited");

        Assert.Equal(5_555_555, (int)(await ReadAsync("database get limited"))["jobs_max"]!);
        Assert.True(restore.Status == 0, restore.Errors);
        Assert.Contains("1 databases keep their current limits", restore.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("jobs", "E051")]
    [InlineData("routes", "E050")]
    public async Task A_restore_stops_at_a_limit_unless_it_is_told_to_ignore_limits(string kind, string code)
    {
        var db = "full-" + kind;
        await _tm.OutputAsync($"route set {db} hook {Nowhere}");
        await _tm.OutputAsync($"route set {db} lost {Nowhere}");
        await _tm.OutputAsync($"job create {db} orders --id lost --route lost --in 1h");
        await _tm.OutputAsync($"backup create ~/backup --db {db}");
        await _tm.OutputAsync($"job delete {db} orders --all --yes");
        await _tm.OutputAsync($"job create {db} orders --id new --route hook --in 1h");
        await _tm.OutputAsync(kind == "routes" ? $"route delete {db} lost" : $"route get {db} lost");
        await _tm.OutputAsync($"database set {db} --{kind}-max 1");

        var refused = await _tm.RunAsync($"backup restore ~/backup --db {db} --stayed-stopped");
        var missing = await _tm.RunAsync($"job get {db} orders lost");
        await _tm.OutputAsync($"backup restore ~/backup --db {db} --stayed-stopped --ignore-limits");

        Assert.Equal((1, 1), (refused.Status, missing.Status));
        Assert.All([code, "--ignore-limits"], part => Assert.Contains(part, refused.Errors, StringComparison.Ordinal));
        Assert.Equal("scheduled", (string?)(await ReadAsync($"job get {db} orders lost"))["state"]);
    }

    [Fact]
    public async Task A_new_backup_shows_a_change_of_any_character_of_its_last_line()
    {
        await _tm.OutputAsync("database set sealed --jobs-max 5");
        await _tm.OutputAsync("backup create ~/backup --db sealed");
        var path = Path.Combine(_tm.Directory, "backup");
        var whole = await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken);

        for (var i = whole.AsSpan().LastIndexOf("{\"ended_at"u8); i < whole.Length - 1; i++)
        {
            using var changed = new MemoryStream([.. whole[..i], (byte)(whole[i] ^ 1), .. whole[(i + 1)..]]);

            await Assert.ThrowsAsync<InvalidDataException>(() => BackupFile.CheckAsync(changed, path));
        }
    }

    [Fact]
    public async Task After_the_highest_offset_that_is_taken_on_trust_the_next_backup_is_restored()
    {
        using var probe = new NodeProbe(node.Url.ToString());
        var raised = await probe.SendAsync(HttpMethod.Post, "/restore", $$"""{"offset":{{RestoreRules.OffsetMax}}}""");
        await _tm.OutputAsync($"route set high hook {Nowhere}");
        await _tm.OutputAsync("backup create ~/backup --db high");

        await _tm.OutputAsync("backup restore ~/backup --db high");

        var version = (long)(await ReadAsync("job create high orders --route hook --in 1h"))["version"]!;
        Assert.Equal(HttpStatusCode.OK, raised.Status);
        Assert.InRange(version, (1L << 52) + (2L << 44), 1L << 53);
        Assert.Equal(RestoreRules.VerifiedOffsetMax, BackupPageLine.OffsetMax);
    }

    [Fact]
    public async Task A_page_whose_outcome_stays_unknown_is_sent_again()
    {
        await _tm.OutputAsync($"route set patient hook {Nowhere}");
        await _tm.OutputAsync("backup create ~/backup --db patient");
        using var tm = new TmShell(node.Url) { Handler = new UnknownOnce() };

        var restore = await tm.RunAsync($"backup restore '{_tm.Directory}/backup' --db patient");

        Assert.Equal((0, true), (restore.Status, restore.Errors.Contains("is sent again", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Characters_that_a_terminal_acts_on_are_escaped_in_every_format()
    {
        const string Id = "a\u202Eb\u2028c\u2066";
        const string Text = "\u009B2J\u009D\u007F\u2029\u061C é 👩\u200D💻";
        var file = Path.Combine(_tm.Directory, "jobs.ndjson");
        var line = $$"""{"id":"{{Id}}","route":"hook","delay_ms":3600000,"meta":"{{Text}}"}""";
        await File.WriteAllTextAsync(file, line, TestContext.Current.CancellationToken);
        await _tm.OutputAsync($"route set odd hook {Nowhere}");
        await _tm.OutputAsync("job import odd orders ~/jobs.ndjson");

        foreach (var command in (string[])[$"job get odd orders '{Id}'", "job search odd"])
        {
            foreach (var format in (string[])["table", "json", "ndjson"])
            {
                var output = await _tm.OutputAsync($"{command} --output {format}");

                Assert.Empty(output.Intersect("\u009B\u009D\u007F\u202E\u2028\u2029\u2066\u061C"));
                Assert.Contains(@"a\u202Eb\u2028c\u2066", output, StringComparison.Ordinal);
            }
        }

        var json = await _tm.OutputAsync($"job get odd orders '{Id}' --output json");
        Assert.Equal(Text, (string?)JsonNode.Parse(json)!["meta"]);
        Assert.Contains("é 👩\u200D💻", json, StringComparison.Ordinal);
    }

    private async Task<JsonNode> ReadAsync(string line) => JsonNode.Parse(await _tm.OutputAsync(line + " -o json"))!;

    /// <summary>Ends the first restore request with an unknown outcome, and with a pause that no call waits for.
    /// </summary>
    private sealed class UnknownOnce() : DelegatingHandler(new SocketsHttpHandler())
    {
        private int _count;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
            request.RequestUri!.AbsolutePath != "/restore" || Interlocked.Increment(ref _count) > 1
                ? base.SendAsync(request, token)
                : Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable)
                {
                    Content = new StringContent("""{"error":"No response came in time.","code":"E017"}"""),
                    Headers = { RetryAfter = new(TimeSpan.FromMinutes(1)) },
                });
    }
}
