using System.Diagnostics;

namespace TimeMachine.Chaos.Soak;

/// <summary>The resources of one node at a moment, and the lateness of all jobs since the previous sample.</summary>
internal sealed record SoakSample(long MemoryMib, long DescriptorCount, long StoreMib, long LogMib, long P99Ms)
{
    public static SoakSample Read(NodeProcess node, Lateness lateness)
    {
        const int Mib = 1 << 20;
        using var process = Process.GetProcessById(node.ProcessId);
        return new SoakSample(
            process.WorkingSet64 / Mib,
            Directory.GetFileSystemEntries($"/proc/{process.Id}/fd").Length,
            node.BytesIn("data") / Mib,
            node.BytesIn("raft") / Mib,
            lateness.Count > 0 ? lateness.P99Ms : SoakLedger.LateMsMax);
    }

    public override string ToString() =>
        $"memory {MemoryMib} MiB, {DescriptorCount} descriptors, job stores {StoreMib} MiB, log {LogMib} MiB";
}
