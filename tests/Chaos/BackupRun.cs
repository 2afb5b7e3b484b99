using System.Buffers.Binary;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using TimeMachine.Grains.Backups;

namespace TimeMachine.Chaos;

/// <summary>
/// Backs up a cluster under load and restores it into one of another size. Both commands are killed once. The jobs are
/// the same afterwards, and no job of the load is sent again.
/// </summary>
/// <param name="options">The options of the command line.</param>
/// <param name="cluster">The cluster to back up.</param>
/// <param name="restoredPort">The first port of the other cluster.</param>
/// <param name="output">Takes the report.</param>
internal sealed class BackupRun(ChaosOptions options, ChaosCluster cluster, int restoredPort, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "backup";

    private const int JobsUsual = 1_000_000;
    private const int PageJobs = 1_000;
    private const int HurriedJobs = 50;
    private const int PauseMs = 100;
    private const long FarMs = 86_400_000;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private readonly string _file = Path.Combine(options.Directory, "jobs.backup");

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var ledger = new Ledger(_clock);
        await using var recipient = await AnswerRecipient.StartAsync(job =>
        {
            ledger.NoteArrival(job);
            return Task.FromResult(RecipientAnswer.Accepted);
        });
        var (stored, load) = (new RunJobs(cluster, "stored"), new RunJobs(cluster, "load"));
        await stored.PutRouteAsync(Name, recipient.Url);
        var count = options.Jobs ?? JobsUsual;
        var farMs = _clock.NowMs + FarMs;
        await stored.StoreAsync(
            Name, Enumerable.Range(0, count).Select(i => (RunJobs.NameOf('s', i), farMs + i)), new Ledger(_clock));

        await BackUpUnderLoadAsync(load, ledger);
        var before = await SumAsync(cluster);
        foreach (var node in cluster.Nodes)
        {
            await node.StopAsync();
        }

        var larger = options with
        {
            Nodes = options.Nodes + 2,
            VNodes = 24,
            Directory = Path.Combine(options.Directory, "restored"),
            FirstPort = restoredPort,
        };
        using var restored = await ChaosCluster.StartAsync(larger);
        await RestoreAsync(restored);
        var after = await SumAsync(restored);
        _report.Say(string.Create(CultureInfo.InvariantCulture, $"{after.Count:N0} jobs after the restore"));
        _report.Require(before == after && after.Count == count, $"the jobs differ: {before} and {after}");
        await HurryAsync(restored, ledger);
        return await _report.WriteAsync(output);
    }

    private async Task BackUpUnderLoadAsync(RunJobs load, Ledger ledger)
    {
        var halfMs = options.Seconds * 500L;
        var jobCount = options.Seconds * options.TriggersPerSecond / 2;
        var startMs = _clock.NowMs + Load.StoreMsOf(jobCount);
        await load.StoreAsync(
            Name,
            Enumerable.Range(0, jobCount).Select(i => (RunJobs.NameOf('t', i), startMs + (2 * halfMs * i / jobCount))),
            ledger);
        await _clock.WaitAsync(startMs + halfMs);
        using (var killed = StartTool(cluster, "create", _file))
        {
            await _clock.WaitAsync(
                () => killed.HasEnded || Directory.EnumerateFiles(Path.GetDirectoryName(_file)!, "*.tmp").Any());
            killed.Kill();
        }

        _report.Require(!File.Exists(_file) || await IsWholeAsync(), "a killed backup left an incomplete file");

        var (backups, tookMs) = (0, 0L);
        for (var watch = Stopwatch.StartNew(); backups == 0 || _clock.NowMs < startMs + (2 * halfMs); backups++)
        {
            var sinceMs = watch.ElapsedMilliseconds;
            var status = await StartTool(cluster, "create", _file).EndAsync();
            _report.Require(status == 0, $"the backup ended with status {status}");
            tookMs = watch.ElapsedMilliseconds - sinceMs;
        }

        await ledger.WaitArrivedAsync();
        var megabytes = new FileInfo(_file).Length / 1_000_000;
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"{backups} backups, the last one in {tookMs / 1_000.0:N1} s, {megabytes:N0} MB"));
        await Verdict.JudgeAsync(ledger, load, _report);
        new Periods(startMs + (halfMs / 2), startMs + halfMs, startMs + (2 * halfMs)).Compare(ledger, _report);
    }

    private async Task RestoreAsync(ChaosCluster restored)
    {
        string[] command = ["restore", _file, "--overdue", "expire"];
        var watch = Stopwatch.StartNew();
        using (var killed = StartTool(restored, command))
        {
            while (!killed.HasEnded && !await HasJobsAsync(restored))
            {
                await Task.Delay(PauseMs);
            }

            killed.Kill();
        }

        var status = await StartTool(restored, [.. command, "--merge"]).EndAsync();
        _report.Require(status == 0, $"the restore ended with status {status}");
        _report.Say(string.Create(
            CultureInfo.InvariantCulture, $"restored in {watch.Elapsed.TotalSeconds:N1} s, killed once meanwhile"));
    }

    private static async Task<bool> HasJobsAsync(ChaosCluster of) =>
        await new RunJobs(of, "stored").Jobs.ListAsync().AnyAsync();

    /// <summary>Lets some restored jobs trigger now. Each comes, and no job of the load comes again.</summary>
    private async Task HurryAsync(ChaosCluster restored, Ledger ledger)
    {
        var load = ledger.Jobs;
        var requestCount = load.Sum(static job => job.Arrivals.Count);
        var stored = new RunJobs(restored, "stored");
        _report.Require(
            await StartTool(restored, "resume", _file).EndAsync() == 0,
            "the routes are not resumed");
        for (var i = 0; i < HurriedJobs; i++)
        {
            var id = RunJobs.NameOf('s', i);
            ledger.NoteAsked(id, _clock.NowMs);
            await stored.Jobs.RunAsync(id);
        }

        await ledger.WaitArrivedAsync();
        _report.Require(ledger.Arrived == ledger.Jobs.Count, "restored jobs did not come");
        _report.Require(load.Sum(static job => job.Arrivals.Count) == requestCount, "jobs of the load came again");
        await Repeats.AfterLostLeader.JudgeAsync(stored.Jobs, ledger.RepeatedIds.Where(id => id[0] == 's'), _report);
    }

    private async Task<bool> IsWholeAsync()
    {
        try
        {
            await using var content = File.OpenRead(_file);
            _ = await BackupFile.CheckAsync(content, _file);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    /// <summary>Adds up the hashes of all stored jobs: the order in which clusters list them differs.</summary>
    private static async Task<(int Count, UInt128 Sum)> SumAsync(ChaosCluster of)
    {
        var (count, sum, cursor) = (0, UInt128.Zero, "");
        do
        {
            // The text of a job has more fields than the client's type.
            var request = new RestRequest(HttpMethod.Get, $"/job/chaos/stored?limit={PageJobs}{cursor}");
            var page = JsonNode.Parse((await of.Client.SendAsync(request)).Body)!;
            foreach (var job in page["jobs"]!.AsArray())
            {
                var hash = SHA256.HashData(Encoding.UTF8.GetBytes(job!.ToJsonString()));
                sum += BinaryPrimitives.ReadUInt128LittleEndian(hash);
                count++;
            }

            cursor = (string?)page["cursor"] is { } next ? $"&cursor={Uri.EscapeDataString(next)}" : "";
        }
        while (cursor.Length > 0);
        return (count, sum);
    }

    private static string Urls(ChaosCluster of) => string.Join(',', of.Nodes.Select(static node => node.RestUrl));

    private static ToolProcess StartTool(ChaosCluster of, params string[] command) =>
        new(["backup", .. command, "--url", Urls(of), "--retry-for", "5m"]);
}
