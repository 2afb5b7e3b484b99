using System.Globalization;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>The disk reads of all job stores, and those of them on a node's thread; NaN without the metric.</summary>
internal sealed record StoreReads(double Count, double BlockingCount)
{
    public static async Task<StoreReads> ReadAsync(Trial trial)
    {
        var lines = new List<string>();
        foreach (var node in trial.Cluster.Nodes)
        {
            lines.AddRange((await node.ReadAsync("/metrics") ?? "").Split('\n'));
        }

        return new StoreReads(Sum(lines, "store_reads_total"), Sum(lines, "store_blocking_reads_total"));
    }

    /// <summary>Adds a note about the reads since these were counted.</summary>
    public async Task ReportSinceAsync(Trial trial)
    {
        var now = await ReadAsync(trial);
        trial.Nodes.RequireRunning();
        var count = now.Count - Count;
        var blockingCount = now.BlockingCount - BlockingCount;
        var share = double.IsNaN(count + blockingCount)
            ? "not reported"
            : $"{blockingCount:N0} of {count:N0} ({blockingCount / Math.Max(1, count):P2})";
        trial.Result.Notes.Add($"disk reads on the node's thread: {share}");
    }

    /// <summary>Adds up the series of a metric; NaN if there is none.</summary>
    public static double Sum(List<string> lines, string suffix) => lines
        .Where(line => line.Split('{', ' ')[0].EndsWith(suffix, StringComparison.Ordinal))
        .Select(static line => line[(line.LastIndexOf('}') + 1)..].Split(' ')[1])
        .Select(static value => double.Parse(value, CultureInfo.InvariantCulture))
        .DefaultIfEmpty(double.NaN)
        .Sum();
}
