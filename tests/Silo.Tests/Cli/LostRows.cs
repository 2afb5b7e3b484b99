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
        while (Directory.GetFiles(log, "*.log").Any(HasEarlyJob))
        {
            // A log that is full until the next checkpoint refuses the job.
            var created = await tm.RunAsync($"job create shop filler --route hook --in 1h --meta {meta}");
            Assert.True(created.Status == 0 || created.Errors.Contains("E019", StringComparison.Ordinal), $"{created}");
        }
    }

    private static bool HasEarlyJob(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.GetBuffer().AsSpan().IndexOf("early"u8) >= 0;
    }

    public static void DamageFirstVNode(NodePlace place)
    {
        var store = Assert.Single(Directory.GetDirectories(Path.Combine(place.DataDirectory, "store"), "1-*"));
        foreach (var path in Directory.GetFiles(store, "*.data.z", SearchOption.AllDirectories))
        {
            File.WriteAllBytes(path, Array.ConvertAll(File.ReadAllBytes(path), static one => (byte)(one ^ 0x10)));
        }
    }
}
