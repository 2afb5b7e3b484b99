using System.Text.Json.Nodes;
using TimeMachine.Silo.Tests.Cli;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>A real node that backs itself up.</summary>
[Extended]
public sealed class OwnBackupTests : IDisposable
{
    private const int EarlyJobCount = 20;
    private const string Complete = "\ntimemachine_backup_age_seconds ";
    private readonly NodePlace _place = new();
    private readonly TmShell _tm;

    public OwnBackupTests() => _tm = new TmShell(new Uri(_place.Url));

    private string Backups => Path.Combine(_place.Path, "backups");

    public void Dispose()
    {
        _tm.Dispose();
        _place.Dispose();
    }

    [Fact]
    public async Task A_node_writes_the_same_pages_as_tm()
    {
        var jobCount = await FillAsync(recyclesLog: false);

        await using var node = Start($"--Backup:Directory={Backups}");
        await node.Probe.WaitForAsync("/metrics", static () => false, Complete);
        await _tm.OutputAsync("backup create ~/by-tm");

        var file = Assert.Single(Directory.GetFiles(Backups, "*.backup"));
        Assert.Equal(PagesOf(Path.Combine(_tm.Directory, "by-tm")), PagesOf(file));
        Assert.Equal(jobCount, await CountJobsAsync(file));
    }

    [Fact]
    public async Task After_a_restore_the_newest_backup_of_the_new_node_has_the_jobs()
    {
        var jobCount = await FillAsync(recyclesLog: false);
        var saved = await RotateAsync(_place);
        using var place = new NodePlace();
        _tm.Variables["TIME_MACHINE_URLS"] = place.Url;
        string[] settings = ["--Node:Replicas=1", $"--Backup:Directory={Backups}"];
        await using (var empty = new RunningNode(place, settings))
        {
            await empty.WaitForNewestLevelAsync();
            await empty.Probe.WaitForAsync("/metrics", static () => false, Complete);
            await _tm.OutputAsync($"backup restore '{saved}'");
        }

        // Instead of a wait, the first backup and the restore are moved into the past.
        var first = Assert.Single(Directory.GetFiles(Backups, "*.backup"));
        var note = Path.Combine(place.DataDirectory, "last-restore");
        var restoredAt = File.GetLastWriteTimeUtc(note).AddHours(-1);
        File.Move(first, $"{first[..first.LastIndexOf('-')]}-{restoredAt.AddHours(-1):yyyyMMdd'T'HHmmss}Z.backup");
        File.SetLastWriteTimeUtc(note, restoredAt);
        await using var node = new RunningNode(place, settings);
        for (var poll = new Poll(); Directory.GetFiles(Backups, "*.backup").Length < 2;)
        {
            await poll.PauseAsync("No backup follows the restore.");
        }

        Assert.Equal(jobCount, await CountJobsAsync(Directory.GetFiles(Backups, "*.backup").Max()!));
    }

    [Fact]
    public async Task Beside_damage_the_node_and_tm_save_the_other_vnodes_and_report_a_failure()
    {
        var jobCount = await FillAsync(recyclesLog: true);
        var last = Path.Combine(_tm.Directory, "last");
        await File.WriteAllTextAsync(last, "good", TestContext.Current.CancellationToken);
        var older = Path.Combine(_tm.Directory, "cluster-19700101T000000Z.backup");
        File.Copy(BackupFileTests.Sample, older);
        DamageFirstVNode();

        await using var node = Start($"--Backup:Directory={Backups}");
        await node.Probe.WaitForAsync("/metrics", static () => false, "backup_problem{reason=\"partial\"} 1");
        await node.Probe.WaitForAsync("/cluster/health", static () => false, "is partial: it lacks the jobs and");
        var run = await _tm.RunAsync("backup create ~/last");
        var rotation = await _tm.RunAsync("backup create ~ --keep 1");
        var restore = await _tm.RunAsync("backup restore ~/last.partial --dry-run");

        Assert.Equal((1, 1), (run.Status, rotation.Status));
        Assert.EndsWith("Z.backup.partial\n", rotation.Output, StringComparison.Ordinal);
        Assert.Equal([older], Directory.GetFiles(_tm.Directory, "*.backup"));
        Assert.Contains("It lacks the jobs and schedules of vnode 0 (of 4).", run.Errors, StringComparison.Ordinal);
        Assert.Contains("This backup is partial. It lacks the jobs", restore.Errors, StringComparison.Ordinal);
        Assert.Equal("good".Length, new FileInfo(last).Length);
        Assert.InRange(await CountJobsAsync("~/last.partial"), 1, jobCount - 1);
        Assert.InRange(await CountJobsAsync(Directory.GetFiles(Backups, "*.backup.partial")[0]), 1, jobCount - 1);
        Assert.DoesNotContain(Complete, (await node.Probe.GetAsync("/metrics")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_backups_of_a_new_cluster_delete_none_of_the_lost_one()
    {
        string[] lost = [Path.Combine(_tm.Directory, "cluster-19700101T000000Z.backup"), await RotateAsync(_place)];
        File.Copy(BackupFileTests.Sample, lost[0]);
        using var replacement = new NodePlace();

        await RotateAsync(replacement);
        var newest = await RotateAsync(replacement);

        Assert.Equivalent(lost.Append(newest), Directory.GetFiles(_tm.Directory, "*.backup"), strict: true);
    }

    [Fact]
    public async Task Tm_keeps_the_last_backup_from_before_a_repair()
    {
        await FillAsync(recyclesLog: true);
        var before = await RotateAsync(_place);
        DamageFirstVNode();
        var variables = _place.Args().Select(static arg => arg[2..].Split('=', 2))
            .Select(static arg => ("TIMEMACHINE_" + arg[0].Replace(":", "__", StringComparison.Ordinal), arg[1]));
        using var repair = _tm.Start("node repair", [.. variables]);
        Assert.True(await repair.StatusAsync() == 0, repair.Output);

        await RotateAsync(_place);
        var newest = await RotateAsync(_place);

        Assert.Equivalent((string[])[before, newest], Directory.GetFiles(_tm.Directory, "*.backup"), strict: true);
    }

    /// <summary>The offsets rise with a new leader's first entry.</summary>
    private static List<string> PagesOf(string file) =>
    [
        .. File.ReadLines(file).Skip(1).SkipLast(1).Select(static line => JsonNode.Parse(line)!.AsObject())
            .Select(static page => string.Join(' ', page.Select(
                static field => field.Key == "offset" ? field.Key : field.Key + field.Value!.ToJsonString()))),
    ];

    private async Task<string> RotateAsync(NodePlace place)
    {
        await using var node = new RunningNode(place, ["--Node:Replicas=1"]);
        await node.WaitForNewestLevelAsync();
        _tm.Variables["TIME_MACHINE_URLS"] = place.Url;
        return (await _tm.OutputAsync("backup create ~ --keep 1")).Trim();
    }

    private RunningNode Start(params string[] more) =>
        new(_place, ["--Node:Replicas=1", "--Checkpoints:AgeSecondsMax=1", "--Log:RetainSeconds=1", .. more]);

    /// <summary>Stores jobs, and returns their number. A log that is not recycled could rebuild their rows.</summary>
    private async Task<int> FillAsync(bool recyclesLog)
    {
        await using var node = Start("--Log:RetainMib=0");
        await node.WaitForNewestLevelAsync();
        await _tm.OutputAsync("route set shop work --pull");
        var jobCount = 0;
        while (jobCount < EarlyJobCount)
        {
            await _tm.OutputAsync($"job create shop early --id {jobCount++} --route work --in 1d");
        }

        var meta = $"\"{new string('x', 100_000)}\"";
        var log = Path.Combine(_place.Path, _place.Name, "raft");
        while (recyclesLog && LostRows.HasEarlyJob(log))
        {
            // A log that is full until the next checkpoint refuses the job.
            var put = await _tm.RunAsync($"job create shop filler --route work --in 1d --data {meta}");
            Assert.True(put.Status == 0 || put.Errors.Contains("E019", StringComparison.Ordinal), $"{put}");
            jobCount += put.Status == 0 ? 1 : 0;
        }

        return jobCount;
    }

    private void DamageFirstVNode()
    {
        var store = Assert.Single(Directory.GetDirectories(Path.Combine(_place.DataDirectory, "store"), "1-*"));
        foreach (var path in Directory.GetFiles(store, "*.data.z", SearchOption.AllDirectories))
        {
            File.WriteAllBytes(path, Array.ConvertAll(File.ReadAllBytes(path), static one => (byte)(one ^ 0x10)));
        }
    }

    private async Task<int> CountJobsAsync(string file) =>
        (int)JsonNode.Parse(await _tm.OutputAsync($"backup restore '{file}' --dry-run -o json"))!["jobs"]!;
}
