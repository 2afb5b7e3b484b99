using System.Diagnostics;
using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// All nodes run out of file descriptors: with a limit that the start refuses, with a limit that is used up before the
/// stores are open, and while they run. Afterwards each node has the replicas that it had, and all jobs are readable.
/// </summary>
internal sealed class DescriptorsRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "descriptors";

    /// <summary>The log drops its entries at once, so the stores hold the only copy of the jobs.</summary>
    public static readonly string[] Settings =
    [
        "--Log:SegmentMib=1", "--Log:RetainMib=0", "--Log:RetainSeconds=1", "--Log:ReserveMib=4",
        "--Checkpoints:AgeSecondsMax=4",
    ];

    private const int JobsUsual = 1_000;
    private const int BatchJobs = 25;
    private const int MetaBytes = 15_000;
    private const int MissingCount = 90;
    private const int UsualLimit = 1_024;
    private const int CheckpointsMs = 12_000;
    private const int LifeMsMax = 60_000;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private readonly RunJobs _calls = new(cluster, Name);

    private int StartCount => options.Rounds ?? 10;

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var ids = Enumerable.Range(0, options.Jobs ?? JobsUsual).Select(number => RunJobs.NameOf('d', number)).ToList();
        await cluster.WaitAsync("three replicas of each vnode", static view =>
            view.Nodes.Sum(static node => node.ReplicaCount) >= 3 * view.VNodes.Count);
        await _calls.PutRouteAsync(Name, "http://127.0.0.1:9100/never-due");
        await StoreAsync(ids);
        await _clock.WaitAsync(_clock.NowMs + CheckpointsMs);
        var stores = ListStores();
        var used = cluster.Nodes.Min(node => Directory.GetFileSystemEntries($"/proc/{node.ProcessId}/fd").Length);
        _report.Say($"each node uses at least {used} descriptors");

        await StarveRunningAsync(ids[..BatchJobs].ConvertAll(static id => id + "-later"));
        var errorCount = RequireStoreErrors("while they ran", before: 0);
        await StartAllAsync($"a limit of {used - MissingCount}", _ => (used - MissingCount, 0));
        await StartAllAsync(
            $"a limit of {UsualLimit}, used up by inherited descriptors",
            start => (UsualLimit, UsualLimit - used + MissingCount + (7 * (start - (StartCount / 2)))));
        RequireStoreErrors("while they started", errorCount);
        foreach (var node in cluster.Nodes)
        {
            node.Descriptors = null;
            node.StartAgain();
        }

        var lost = stores.Except(ListStores()).ToList();
        _report.Require(lost.Count == 0, $"{lost.Count} stores are gone, such as {lost.FirstOrDefault()}");
        if (lost.Count == 0)
        {
            await cluster.WaitReadyAsync();
            await ReadAllAsync(ids);
            _report.Require(!stores.Except(ListStores()).Any(), "a store was given up after the normal start");
        }

        return await _report.WriteAsync(output);
    }

    private static string MetaOf(string id) => $"\"{id.PadRight(MetaBytes, id[^1])}\"";

    private async Task StoreAsync(List<string> ids)
    {
        var trigger = DateTimeOffset.FromUnixTimeMilliseconds(_clock.NowMs).AddDays(1);
        foreach (var batch in ids.Chunk(BatchJobs))
        {
            await _calls.Jobs.CreateManyAsync(
                batch.Select(id => new JobSpec { Id = id, TriggerTime = trigger, Route = Name, Meta = MetaOf(id) }));
        }
    }

    private List<string> ListStores() =>
        [.. cluster.Nodes.SelectMany(node => Directory.GetDirectories(Path.Combine(node.Directory, "data", "store")))];

    /// <summary>Checks that the errors have reached the stores. Otherwise the run would prove nothing.</summary>
    private int RequireStoreErrors(string when, int before)
    {
        var count = CountStoreErrors();
        _report.Say($"{count - before} log lines name a store that the nodes could not use {when}");
        _report.Require(count > before, $"no store lacked descriptors {when}");
        return count;
    }

    private int CountStoreErrors() => cluster.Nodes
        .SelectMany(static node => File.ReadLines(Path.Combine(node.Directory, "node.log"))).Count(IsStoreError);

    private static bool IsStoreError(string line) => line.Contains("Too many open files", StringComparison.Ordinal)
        ? line.Contains("/store/", StringComparison.Ordinal)
        : line.Contains("tries again: No thread can be started", StringComparison.Ordinal);

    /// <summary>Lets no node open another file while checkpoints are due, then stops all of them.</summary>
    private async Task StarveRunningAsync(List<string> ids)
    {
        await StoreAsync(ids);
        foreach (var node in cluster.Nodes)
        {
            // The lowest free number is never below this limit.
            using var prlimit = Process.Start("prlimit", [$"--pid={node.ProcessId}", "--nofile=3"]);
            await prlimit.WaitForExitAsync();
            _report.Require(prlimit.ExitCode == 0, $"prlimit failed for {node.Name}");
        }

        await _clock.WaitAsync(_clock.NowMs + CheckpointsMs);
        await _clock.WaitAsync(() => CountStoreErrors() > 0);

        // The runtime may still end a node, because it needs descriptors for its own threads and to load code.
        _report.Say($"{cluster.Nodes.Sum(static node => node.Ends)} nodes ended without descriptors");
        await Task.WhenAll(cluster.Nodes.Select(static node => node.KillAndStopAsync()));
    }

    private async Task StartAllAsync(string what, Func<int, (int Limit, int Inherited)> descriptorsOf)
    {
        var statuses = new List<int?>();
        for (var start = 0; start < StartCount; start++)
        {
            var descriptors = descriptorsOf(start);
            statuses.AddRange(await Task.WhenAll(cluster.Nodes.Select(node => StartOnceAsync(node, descriptors))));
        }

        var ends = statuses.CountBy(static status => status ?? -1)
            .Select(static end => string.Create(CultureInfo.InvariantCulture, $"{end.Value} with status {end.Key}"));
        _report.Say($"{statuses.Count} starts with {what}: {string.Join(", ", ends)}");
    }

    /// <returns>The exit status. A process that does not end by itself is killed.</returns>
    private async Task<int?> StartOnceAsync(NodeProcess node, (int Limit, int Inherited) descriptors)
    {
        var endsBefore = node.Ends;
        node.Descriptors = descriptors;
        node.StartAgain();
        await _clock.WaitAsync(() => node.Ends > endsBefore, LifeMsMax);
        await node.KillAndStopAsync();
        return node.LastStatus;
    }

    private async Task ReadAllAsync(List<string> ids)
    {
        var readCount = 0;
        foreach (var id in ids)
        {
            readCount += (await _calls.Jobs.GetAsync(id))?.Meta == MetaOf(id) ? 1 : 0;
        }

        _report.Say($"{readCount} of {ids.Count} jobs are readable after a normal start");
        _report.Require(readCount == ids.Count, "jobs are lost");
        foreach (var node in cluster.Nodes)
        {
            var isWhole = (await node.ReadAsync("/metrics"))?.Contains(
                "timemachine_damaged_vnodes 0\n", StringComparison.Ordinal);
            _report.Require(isWhole is true, $"{node.Name} does not report 0 damaged vnodes");
        }
    }
}
