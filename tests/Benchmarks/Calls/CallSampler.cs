using System.Buffers.Binary;
using System.Globalization;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Load.Goals;
using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Calls;

/// <summary>Takes samples on one cluster. Each program keeps its process, so that its code stays optimized.</summary>
internal sealed class CallSampler(Target target) : IDisposable
{
    public const string Rate = "a second";
    public const string Cpu = "CPU, us";
    public const string Requests = "requests";
    public const string Syncs = "syncs";

    /// <summary>The place of the count of commits in the index of SQLite's WAL.</summary>
    private const int CommitCountOffset = 8;

    private readonly Dictionary<string, Application> _programs = [];
    private int _sampleCount;

    public static string ProgramFile => Application.FileOf("TimeMachine.BenchmarkCaller");

    /// <summary>Adds the figures of a sample, which has its own database and directory.</summary>
    public async Task SampleAsync(CallRow row, TimeSpan length, WorkloadResult result)
    {
        try
        {
            await MeasureAsync(row, length, result);
        }
        catch (Exception error) when (error is RunFailedException or TimeoutException)
        {
            result.Problems.Add(error.Message);
            _programs.Remove(row.Program, out var failed);
            failed?.Dispose();
        }
    }

    public void Dispose()
    {
        foreach (var program in _programs.Values)
        {
            program.Dispose();
        }
    }

    private static uint CommitCountOf(string index)
    {
        using var file = File.OpenHandle(index, share: FileShare.ReadWrite);
        Span<byte> count = stackalloc byte[sizeof(uint)];
        RandomAccess.Read(file, count, CommitCountOffset);
        return BinaryPrimitives.ReadUInt32LittleEndian(count);
    }

    private async Task MeasureAsync(CallRow row, TimeSpan length, WorkloadResult result)
    {
        var database = $"sample-{++_sampleCount}";
        var directory = Directory.CreateDirectory(Path.Combine(target.Directory, database)).FullName;
        var program = _programs[row.Program] = _programs.GetValueOrDefault(row.Program) ?? Start(row.Program);
        await program.AskAsync(
            $"{row.Operation} {database} {row.Count} {row.Callers} {row.Bytes} {length.TotalMilliseconds} {directory}");

        int[] nodes = row.UsesNodes ? [.. target.Own!.Nodes.Select(static node => node.ProcessId)] : [];
        int[] processes = [program.ProcessId, .. ProcessUsage.ChildrenOf(program.ProcessId), .. nodes];
        var before = await CountAsync(row, directory);
        var usage = new ProcessUsage(() => processes);
        var reply = (await program.AskAsync("run")).Split(' ');
        var cpuSeconds = usage.CpuSeconds;
        var after = await CountAsync(row, directory);
        await program.AskAsync("end");

        var count = double.Parse(reply[0], CultureInfo.InvariantCulture);
        result.Add(Rate, count / double.Parse(reply[1], CultureInfo.InvariantCulture));
        result.Add(Cpu, cpuSeconds * TimeSpan.MicrosecondsPerSecond / count);
        result.Add(Requests, (after.Requests - before.Requests) / count);
        result.Add(Syncs, (after.Syncs - before.Syncs) / count);
    }

    /// <summary>Counts the nodes' requests and syncs, and one sync for each commit of the program's SQLite.</summary>
    private async Task<(double Requests, double Syncs)> CountAsync(CallRow row, string directory)
    {
        var commits = Directory.GetFiles(directory, "*-shm").Sum(static index => CommitCountOf(index));
        if (!row.UsesNodes)
        {
            return (double.NaN, commits);
        }

        var costs = await NodeCosts.ReadAsync(target);
        return (costs.Requests, costs.Syncs + commits);
    }

    private Application Start(string program)
    {
        var urls = string.Join(',', target.Urls.Select(static url => url.AbsoluteUri));
        var gateways = string.Join(',', target.Urls.Select(
            static url => $"{url.Host}:{url.Port + ChaosCluster.GatewayPortOffset}"));
        var release = Path.GetDirectoryName(target.Options.Silo) ?? AppContext.BaseDirectory;
        var tm = Path.Combine(release, "TimeMachine.Cli.dll");
        return program switch
        {
            "typescript" => new([Script("caller.mjs"), target.Key!, urls], [], "node"),
            "python" or "tm" or "shell" => new([Script("caller.py"), program, target.Key!, urls, tm], [], "python3"),
            "orleans" => new([ProgramFile, program, target.Key!, gateways], []),
            _ => new([ProgramFile, program, target.Key!, urls], []),
        };
    }

    private static string Script(string name) => Peer.FindScript($"tests/Benchmarks/Peers/Caller/{name}")
        ?? throw new RunFailedException($"{name} was not found. Run the benchmark in the repository.");
}
