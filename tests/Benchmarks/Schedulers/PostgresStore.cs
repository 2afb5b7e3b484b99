using System.Collections.Concurrent;
using System.Diagnostics;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>One PostgreSQL in a temporary directory. It syncs each commit, which is its default.</summary>
internal sealed class PostgresStore(string product, int port) : IStore
{
    private const string DebianVersions = "/usr/lib/postgresql";
    private static readonly TimeSpan RestartPause = TimeSpan.FromMilliseconds(500);
    private readonly string _directory = Path.Combine(Path.GetTempPath(), $"time-machine-postgres-{Guid.NewGuid():N}");
    private readonly ConcurrentQueue<string> _log = new();
    private Process? _server;

    public IReadOnlyList<string> Arguments =>
        [product, $"Host=127.0.0.1;Port={port};Username=benchmark;Database=postgres;GSS Encryption Mode=Disable"];

    public IEnumerable<int> ProcessIds => [_server!.Id, .. ProcessUsage.ChildrenOf(_server.Id)];

    public string Version => $"PostgreSQL {File.ReadAllText(Path.Combine(_directory, "PG_VERSION")).Trim()}";

    private string Log => string.Join('\n', _log);

    public async Task CreateAsync()
    {
        using var creation = Start("initdb", "-U", "benchmark", "--auth=trust", "--encoding=UTF8", "--no-sync");
        await creation.WaitForExitAsync();
        if (creation.ExitCode != 0)
        {
            throw new RunFailedException($"initdb failed: {Log}");
        }

        await StartServerAsync();
    }

    public async Task KillAsync()
    {
        KillServer();
        await Task.Delay(RestartPause);
        await StartServerAsync();
    }

    public void Dispose()
    {
        // Unlike a kill, this signal lets the server release its shared memory.
        const int Quit = 3;
        if (_server is { HasExited: false })
        {
            Signals.Send(_server.Id, Quit);
            _server.WaitForExit();
        }

        _server?.Dispose();
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    private static string Find(string program)
    {
        var versions = Directory.Exists(DebianVersions) ? Directory.GetDirectories(DebianVersions) : [];
        return versions.OrderDescending(StringComparer.Ordinal).Select(static version => Path.Combine(version, "bin"))
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
            .Select(directory => Path.Combine(directory, program))
            .FirstOrDefault(File.Exists)
            ?? throw new RunFailedException($"{program} is missing. Install the package postgresql.");
    }

    // Process.Kill would scan all processes for each child, which would prolong the outage.
    private void KillServer()
    {
        foreach (var id in ProcessIds)
        {
            Signals.KillGroupOf(id);
        }

        _server!.WaitForExit();
        _server.Dispose();
        _server = null;
    }

    // Only the log proves the start, because an open port could be another program's.
    private async Task StartServerAsync()
    {
        string[] settings = ["--shared_buffers=512MB", "--max_connections=320", "--random_page_cost=1.1", "--jit=off"];
        _log.Clear();
        _server = Start("postgres", ["-h", "127.0.0.1", "-p", $"{port}", "-k", "", .. settings]);
        await ChaosCluster.WaitUntilAsync("PostgreSQL to be ready", () => _server.HasExited
            ? throw new RunFailedException($"PostgreSQL has ended: {Log}")
            : Task.FromResult(Log.Contains("ready to accept connections", StringComparison.Ordinal)));
    }

    private Process Start(string program, params string[] arguments)
    {
        var process = Process.Start(new ProcessStartInfo(Find(program), ["-D", _directory, .. arguments])
        {
            // PostgreSQL does not run as root.
            UserName = Environment.IsPrivilegedProcess ? "nobody" : "",
            WorkingDirectory = Path.GetTempPath(),
            Environment = { ["LC_ALL"] = "C" },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }
}
