using System.Diagnostics;
using TimeMachine.Storage.Files;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Measures the limits of the machine. A ratio to them depends less on the machine than a rate does.</summary>
internal static class RawLimits
{
    public const int Clients = 64;
    private const int BlockBytes = 4_096;
    private const int BlockCount = 256;

    /// <summary>Returns how many requests per second the nodes answer that need no work.</summary>
    public static async Task<double> LivezAsync(Target target)
    {
        using var clients = target.Connect(Clients);
        var length = LengthOf(target.Options);
        return (await Loops.ClosedAsync(clients, length, static client => client.SendAsync("GET /livez"))).PerSecond;
    }

    /// <summary>Returns how many requests per second the recipient accepts from the benchmark itself.</summary>
    public static async Task<double> PostsAsync(LoadOptions options)
    {
        using var recipient = new Recipient(options.Listen, 0);
        using var clients = new RawConnections([recipient.Url], null, Clients);
        var meta = JobText.MetaOf(0);
        return (await Loops.ClosedAsync(clients, LengthOf(options), client => client.SendAsync("POST /", meta)))
            .PerSecond;
    }

    /// <summary>Returns how many times per second one thread writes a block and syncs it, as the log does; NaN if the
    /// nodes may use other disks.</summary>
    public static double Syncs(Target target)
    {
        if (target.Own is null)
        {
            return double.NaN;
        }

        var path = Path.Combine(target.Directory, "syncs");
        using var file = RealFileSystem.EndingTheProcess().Open(path, FileOpening.Create);
        file.Write(0, new byte[BlockCount * BlockBytes]);
        file.Sync();
        var (block, count, watch) = (new byte[BlockBytes], 0, Stopwatch.StartNew());
        do
        {
            file.Write(count++ % BlockCount * BlockBytes, block);
            file.Sync();
        }
        while (watch.Elapsed < LengthOf(target.Options) / 2);
        return count / watch.Elapsed.TotalSeconds;
    }

    private static TimeSpan LengthOf(LoadOptions options) => TimeSpan.FromSeconds(Math.Min(2, options.Seconds / 3.0));
}
