using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Local;

/// <summary>The application with one product: its directory, its present process and its figures.</summary>
internal sealed class LocalProduct(string name, string title, int port) : IDisposable
{
    private const double Mib = 1 << 20;
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("time-machine-local-");
    private WebProcess? _process;
    private bool _hasFailed;

    public WorkloadResult Result { get; } = new(title);

    public WebProcess Process => _process!;

    public bool HasScheduler => name != "none";

    /// <summary>Hangfire runs all jobs of a poll at once, which would delay the jobs of a product beside it.</summary>
    public bool RunsInBursts => name.StartsWith("hangfire", StringComparison.Ordinal);

    public bool IsOurs => name is "local" or "local-r2r";

    public string ProgramFile => Path.Combine(
        AppContext.BaseDirectory, "..", "..", "..", "local", Build, "TimeMachine.BenchmarkWeb.dll");

    /// <summary>A file that was deleted meanwhile does not count.</summary>
    public double DiskMib => _directory.EnumerateFiles("*", SearchOption.AllDirectories)
        .Sum(static file => file.Exists ? file.Length : 0) / Mib;

    private string Build => name == "local" ? "native" : "ready-to-run";

    /// <summary>Runs a step, unless a start or a request has failed. The other products go on regardless.</summary>
    public async Task TryAsync(Func<Task> step)
    {
        if (_hasFailed)
        {
            return;
        }

        try
        {
            await step();
        }
        catch (Exception error) when (error is RunFailedException or HttpRequestException or TaskCanceledException)
        {
            _hasFailed = true;
            Result.Problems.Add(error.Message);
        }
    }

    /// <summary>Starts the application on an empty directory, kills it, and starts it again.</summary>
    public async Task MeasureStartsAsync()
    {
        await StartAsync();
        await AddStartAsync("new directory");
        AddMemory("after the first job");
        Result.Notes.Add(await Process.Versions);
        Kill();

        await RestartAsync();
        await AddStartAsync("after a kill");
        Kill();
    }

    /// <summary>Starts the application on an empty directory, and waits until it answers.</summary>
    public Task StartAsync()
    {
        _directory.Delete(recursive: true);
        _directory.Create();
        return RestartAsync();
    }

    /// <summary>Stores a job that does not run during the benchmark.</summary>
    public Task CreateLaterJobAsync() => Process.CreateAsync(-1, SeededJobs.NowMs + TimeSpan.MillisecondsPerDay);

    public void AddMemory(string state)
    {
        var memory = Process.ReadMemory();
        Result.Add($"{state}: memory (PSS), MiB", memory.Mib);
        Result.Add($"{state}: anonymous memory, MiB", memory.AnonymousMib);
    }

    public void Dispose()
    {
        Kill();
        _directory.Delete(recursive: true);
    }

    private Task RestartAsync()
    {
        _process = new WebProcess(ProgramFile, IsOurs ? "local" : name, _directory.FullName, port);
        return _process.WaitForAnswerAsync();
    }

    private async Task AddStartAsync(string state)
    {
        Result.Add($"{state}: first request answered after, s", Process.SecondsSinceStart);
        await CreateLaterJobAsync();
        Result.Add($"{state}: first job stored after, s", Process.SecondsSinceStart);
    }

    private void Kill()
    {
        _process?.Dispose();
        _process = null;
    }
}
