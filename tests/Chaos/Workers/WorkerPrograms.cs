using System.Diagnostics;

namespace TimeMachine.Chaos.Workers;

/// <summary>The command lines of the programs in <c>tests/Workers.Tests/Programs</c>.</summary>
internal static class WorkerPrograms
{
    private const int DeclineStatus = 69;
    private const int PostponeStatus = 75;
    private static readonly DirectoryInfo Output = new(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));

    /// <summary>Restores the default handling of SIGHUP, which a program under <c>nohup</c> ignores.</summary>
    private static readonly string[] WithHangups = OperatingSystem.IsLinux() ? ["env", "--default-signal=HUP"] : [];

    /// <summary>The built checkout whose workers run.</summary>
    public static string Tree { get; } =
        Path.GetFullPath(Environment.GetEnvironmentVariable("WORKER_TREE") ?? "../../../..", Output.FullName);

    public static ProcessStartInfo StartOf(WorkerStart worker)
    {
        var command = CommandOf(worker);
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = worker.Directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["TIME_MACHINE_URLS"] = worker.Urls,
                ["TIME_MACHINE_KEY"] = worker.Key,
                ["TIME_MACHINE_PROFILES"] = Path.Combine(worker.Directory, "profiles.json"),
                ["SCENARIO_KIND"] = $"{worker.Kind}",
                ["SCENARIO_DATABASE"] = worker.Database,
                ["SCENARIO_ROUTES"] = string.Join(',', worker.Routes),
                ["SCENARIO_NAME"] = worker.Name,
                ["SCENARIO_SLOTS"] = $"{worker.Slots}",
                ["SCENARIO_STOP_SECONDS"] = $"{worker.StopWithinSeconds}",
                ["PYTHONPATH"] = Path.Combine(Tree, "Api", "Clients", "Python"),

                // Otherwise .NET's first collection depends on the CPU's cache, and the garbage looks like a leak.
                ["DOTNET_GCgen0size"] = "400000",
            },
        };
        foreach (var name in start.Environment.Keys.Where(IsAboutProxies).ToList())
        {
            start.Environment.Remove(name);
        }

        if (worker.HttpProxy is { } proxy)
        {
            start.Environment["HTTP_PROXY"] = proxy;
            start.Environment["http_proxy"] = proxy;
        }

        return start;
    }

    private static string[] CommandOf(WorkerStart worker) => worker.Kind switch
    {
        WorkerKind.DotNet or WorkerKind.DotNetEmbedded or WorkerKind.DotNetTyped =>
            ["dotnet", Built("TimeMachine.ScenarioWorker")],
        WorkerKind.TypeScript or WorkerKind.TypeScriptEmbedded => ["node", Script("worker.mjs")],
        WorkerKind.Python or WorkerKind.PythonEmbedded or WorkerKind.PythonAsync => ["python3", Script("worker.py")],
        WorkerKind.Tm =>
        [
            .. WithHangups, "dotnet", Built("TimeMachine.Cli"), "work", worker.Database, worker.Routes.Single(),
            "--name", worker.Name, "--slots", $"{worker.Slots}", "--stop-within", $"{worker.StopWithinSeconds}s",
            "--decline-on", $"{DeclineStatus}", "--postpone-on", $"{PostponeStatus}", "--postpone-for", "1s",
            "--", "sh", Script("job.sh"),
        ],
        _ => throw new ArgumentException($"{worker.Kind} is not one worker.", nameof(worker)),
    };

    private static bool IsAboutProxies(string name) => name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase);

    private static string Script(string name) => Path.Combine(Tree, "tests", "Workers.Tests", "Programs", name);

    private static string Built(string project) =>
        Path.Combine(Tree, "artifacts", "bin", project, Output.Name, project + ".dll");
}
