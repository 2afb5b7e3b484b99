using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;

namespace TimeMachine.Benchmarks.Load.Goals;

/// <summary>A workload on another system. A script in tests/Benchmarks/Peers starts its servers and measures it.
/// </summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="System">The system's name in the script.</param>
/// <param name="CallerCount">The number of concurrent creates; 0 to measure workers with a backlog.</param>
internal sealed record Peer(string Name, string System, int CallerCount)
{
    private const string Script = "tests/Benchmarks/Peers/main.mjs";
    private static readonly TimeSpan RunMax = TimeSpan.FromHours(1);

    private static readonly Peer[] All =
    [
        new("etcd", "etcd", 64),
        new("bullmq", "bullmq", 64),
        new("bullmq-512", "bullmq", 512),
        new("bullmq-backlog", "bullmq", 0),
        new("pg-boss", "pg-boss", 64),
        new("pg-boss-512", "pg-boss", 512),
        new("pg-boss-backlog", "pg-boss", 0),
    ];

    /// <summary>The size of each meta in the benchmark <c>timeouts</c>; null for the other workloads.</summary>
    public int? TimeoutMetaBytes { get; init; }

    /// <summary>Returns the peer's workload with a name; null if there is none.</summary>
    public static Peer? Find(string name) => Array.Find(All, peer => peer.Name == name);

    /// <summary>Returns the full path of a file of the repository; null if the benchmark runs elsewhere.</summary>
    public static string? FindScript(string script) =>
        FindScript(script, AppContext.BaseDirectory) ?? FindScript(script, Environment.CurrentDirectory);

    public async Task RunAsync(LoadOptions options, WorkloadResult result)
    {
        if (FindScript(Script) is not { } script)
        {
            result.Notes.Add($"It was skipped, because {Script} was not found. Run the benchmark in the repository.");
            return;
        }

        var directory = Directory.CreateTempSubdirectory("time-machine-peer-");
        var run = new
        {
            System,
            CallerCount,
            TimeoutMetaBytes,
            options.Seconds,
            WarmUpSeconds = TimeoutMetaBytes is null ? options.WarmUpSeconds / 3.0 : options.WarmUpSeconds,
            options.BacklogJobs,
            Port = options.FirstPort,
            Directory = directory.FullName,
        };
        try
        {
            await RunScriptAsync([script, JsonSerializer.Serialize(run, JsonSerializerOptions.Web)], result);
        }
        catch (Win32Exception error)
        {
            result.Notes.Add($"It was skipped, because Node.js did not start: {error.Message}");
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static async Task RunScriptAsync(string[] arguments, WorkloadResult result)
    {
        using var process = Process.Start(new ProcessStartInfo("node", arguments) { RedirectStandardOutput = true })!;
        using var limit = new CancellationTokenSource(RunMax);
        await using var killing = limit.Token.Register(() => process.Kill(entireProcessTree: true));
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            result.Problems.Add($"the script ended with status {process.ExitCode}");
            return;
        }

        var answer = JsonElement.Parse(output.TrimEnd().Split('\n')[^1]);
        result.Notes.Add(answer.GetProperty("note").GetString()!);
        foreach (var figure in answer.GetProperty("figures").EnumerateObject())
        {
            result.Add(figure.Name, figure.Value.GetDouble());
        }
    }

    private static string? FindScript(string script, string? directory) => directory switch
    {
        null => null,
        _ when Path.Combine(directory, script) is var path && File.Exists(path) => path,
        _ => FindScript(script, Path.GetDirectoryName(directory)),
    };
}
