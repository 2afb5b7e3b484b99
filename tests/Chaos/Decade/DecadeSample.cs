using System.Diagnostics;
using TimeMachine.Chaos.Soak;

namespace TimeMachine.Chaos.Decade;

/// <summary>The resources of the node that has run for the whole time, at the end of a quarter.</summary>
internal sealed record DecadeSample(
    long MemoryMib, long DescriptorCount, long StoreKib, long LogMib, long SqlKib, long SeriesCount)
{
    public static readonly Quantity<DecadeSample>[] Quantities =
    [
        new("memory (MiB)", static sample => sample.MemoryMib, 5, 8),
        new("descriptors", static sample => sample.DescriptorCount, 0, 8),
        new("job stores (KiB)", static sample => sample.StoreKib, 5, 32),
        new("log (MiB)", static sample => sample.LogMib, 0, DecadeRun.SegmentMib),
        new("SQL database (KiB)", static sample => sample.SqlKib, 5, 8),

        // The first request with a new operation or status adds 23 series.
        new("metric series", static sample => sample.SeriesCount, 0, 100),
    ];

    public static async Task<DecadeSample> ReadAsync(ChaosCluster cluster)
    {
        var node = cluster.Nodes[0];
        var metrics = await AgingCluster.ReadMetricsAsync(node);
        using var process = Process.GetProcessById(node.ProcessId);
        return new DecadeSample(
            process.WorkingSet64 >> 20,
            Directory.GetFileSystemEntries($"/proc/{process.Id}/fd").Length,
            node.BytesIn("data") >> 10,
            node.BytesIn("raft") >> 20,
            new FileInfo(cluster.SqlFile).Length >> 10,
            metrics.Length);
    }

    public override string ToString() => $"{MemoryMib} MiB, {DescriptorCount} descriptors, stores {StoreKib} KiB, "
        + $"log {LogMib} MiB, {SeriesCount} series";
}
