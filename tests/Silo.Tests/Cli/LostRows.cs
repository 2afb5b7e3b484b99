using System.Buffers.Binary;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>Destroys a node's copy of the jobs of vnode 0 that are in the collection "early".</summary>
internal static class LostRows
{
    public static readonly string[] Settings =
    [
        "--Webhooks:AllowLoopback=true", "--Checkpoints:AgeSecondsMax=1", "--Log:RetainMib=0", "--Log:RetainSeconds=1",
    ];

    /// <summary>A log that still begins with the first entry could rebuild the rows.</summary>
    public static async Task RecycleLogAsync(TmShell tm, NodePlace place)
    {
        var meta = $"\"{new string('x', 100_000)}\"";
        var log = Path.Combine(place.Path, place.Name, "raft");
        while (HasEarlyJob(log))
        {
            // A log that is full until the next checkpoint refuses the job.
            var created = await tm.RunAsync($"job create shop filler --route hook --in 1h --data {meta}");
            Assert.True(created.Status == 0 || created.Errors.Contains("E019", StringComparison.Ordinal), $"{created}");
        }
    }

    /// <summary>Returns whether a batch that the log still needs has such a job. Bytes of earlier segments can stay in
    /// a slot for ever. The offsets are those of docs/formats/node-log.md.</summary>
    public static bool HasEarlyJob(string log)
    {
        var batches = Directory.GetFiles(log, "*.log").SelectMany(BatchesOf).ToList();
        var oldestEpoch = batches.Max(static batch => NumberAt(batch, 52));
        return batches.Exists(batch => NumberAt(batch, 4) >= oldestEpoch && batch.Span.IndexOf("early"u8) >= 0);
    }

    public static void DamageFirstVNode(NodePlace place)
    {
        var store = Assert.Single(Directory.GetDirectories(Path.Combine(place.DataDirectory, "store"), "1-*"));
        foreach (var path in Directory.GetFiles(store, "*.data.z", SearchOption.AllDirectories))
        {
            File.WriteAllBytes(path, Array.ConvertAll(File.ReadAllBytes(path), static one => (byte)(one ^ 0x10)));
        }
    }

    private static int NumberAt(ReadOnlyMemory<byte> batch, int offset) =>
        BinaryPrimitives.ReadInt32LittleEndian(batch.Span[offset..]);

    private static IEnumerable<ReadOnlyMemory<byte>> BatchesOf(string slot)
    {
        const int BlockBytes = 512;
        using var file = new FileStream(slot, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        for (var at = BlockBytes; at < bytes.Length; at += BlockBytes)
        {
            var rest = bytes.AsMemory(at);
            if (rest.Span[1..].StartsWith("TMB"u8))
            {
                yield return rest[..Math.Min(NumberAt(rest, 28), rest.Length)];
            }
        }
    }
}
