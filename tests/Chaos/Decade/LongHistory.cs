using System.Diagnostics;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Chaos.Decade;

/// <summary>Restores the history of a vnode that has finished one job in each minute of over two years. The steps of
/// the calendar skip those minutes. The history must cost a node almost no memory.</summary>
internal sealed class LongHistory(AgingCluster aging, DecadeFaults faults, Report report)
{
    private const string Database = "history";
    private const int MinuteCount = 1_200_000;
    private const int PageJobs = 4_000;

    /// <summary>The filters and indexes of the jobs' rows need a few bytes, and resident memory varies.</summary>
    private const int BytesPerMinuteMax = 20;

    private readonly RunJobs _jobs = new(aging.Cluster, "jobs", Database);

    public async Task RunAsync()
    {
        var limits = $$"""{"finished_retention_ms":{{3_650 * Calendar.DayMs}}}""";
        await aging.AskAsync("PUT", $"/database/{Database}", limits);
        await _jobs.Routes.PutAsync(Database, RouteSpec.ForWorkers);
        await FinishJobAsync("model");
        var (model, offset) = await ReadModelAsync();
        var before = await MeasureRestartAsync("before");

        var twoAtOnce = new ParallelOptions { MaxDegreeOfParallelism = 2 };
        await Parallel.ForAsync(0, MinuteCount / PageJobs, twoAtOnce, RestoreAsync);

        var after = await MeasureRestartAsync("after");
        var count = (long)(await aging.AskAsync("GET", $"/count/{Database}"))["total"]!;
        report.Say($"with a history of {MinuteCount:N0} minutes, the peak memory of a restarted node went from "
            + $"{before >> 20} to {after >> 20} MiB");
        report.Require(count == MinuteCount + 3, $"the history has {count:N0} jobs");
        report.Require(after - before <= (long)MinuteCount * BytesPerMinuteMax, "memory grew with the history");

        async ValueTask RestoreAsync(int page, CancellationToken token)
        {
            var rows = Enumerable.Range(page * PageJobs, PageJobs).Select(minute => RowOf(model, minute)).ToList();
            var data = Convert.ToBase64String(BackupPage.Encode(rows));
            var request = new RestRequest(HttpMethod.Post, "/restore", $$"""{"offset":{{offset}},"data":"{{data}}"}""");
            await aging.Cluster.Client.SendAsync(request with { ExtraTime = Cli.Backups.BackupRun.PageTime }, token);
        }
    }

    /// <summary>Copies a row with an earlier end (docs/formats/keyspace.md). All copies belong to one vnode.
    /// </summary>
    private static BackupRow RowOf(byte[] model, int minute)
    {
        var reader = new ByteReader(model);
        var writer = new ByteWriter();
        writer.Raw(reader.Raw(2));
        writer.VarI64(reader.VarI64() - ((MinuteCount - minute) * Calendar.MinuteMs));
        writer.Raw(reader.Raw(reader.Remaining));
        var key = JobKey.Of(Database, "jobs", $"{{h}}{minute:D7}");
        return new BackupRow(key, Core.Jobs.JobState.Cancelled, default, writer.WrittenMemory);
    }

    /// <summary>Returns the row of the only job in a page (docs/formats/backup.md).</summary>
    private static byte[] RowIn(byte[] page)
    {
        var reader = new ByteReader(page);
        reader.Raw(2);
        reader.VarInt();
        reader.Bytes();
        reader.Bool();
        return reader.Bytes().ToArray();
    }

    private async Task<(byte[] Row, long Offset)> ReadModelAsync()
    {
        var page = await aging.AskAsync("GET", $"/backup?db={Database}");
        while ((string?)page["kind"] != "jobs" || (int)page["count"]! == 0)
        {
            var cursor = Uri.EscapeDataString((string)page["cursor"]!);
            page = await aging.AskAsync("GET", $"/backup?db={Database}&cursor={cursor}");
        }

        return (RowIn(Convert.FromBase64String((string)page["data"]!)), (long)page["offset"]!);
    }

    private async Task FinishJobAsync(string name)
    {
        await _jobs.Jobs.CreateAsync(RunJobs.JobOf("{h}" + name, aging.Calendar.NowMs, Database));
        await _jobs.Jobs.CancelAsync("{h}" + name);
    }

    /// <summary>Returns the peak of resident bytes of a node that has started and written a checkpoint.</summary>
    private async Task<long> MeasureRestartAsync(string name)
    {
        // An erasure leaves no entries to replay, and no segments to merge.
        await PassErasureAsync();
        await faults.RestartAsync(isKilled: false);
        await aging.WaitHealthyAsync();
        using var process = Process.GetProcessById(aging.Cluster.Nodes[1].ProcessId);
        await FinishJobAsync(name);
        aging.Pass(AgingCluster.StepMs);
        await Task.Delay(TimeSpan.FromSeconds(5));
        return process.PeakWorkingSet64;
    }

    private async Task PassErasureAsync()
    {
        var sinceMs = aging.Calendar.NowMs;
        aging.Pass(15 * Calendar.DayMs);
        await aging.SettleAsync(sinceMs);
    }
}
