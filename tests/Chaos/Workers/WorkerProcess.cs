using System.Collections.Concurrent;
using System.Diagnostics;

namespace TimeMachine.Chaos.Workers;

/// <summary>A running scenario program, and what it has printed.</summary>
internal sealed class WorkerProcess : IDisposable
{
    private readonly Process _process;
    private readonly ConcurrentQueue<string> _log = new();
    private readonly ConcurrentQueue<WorkerEvent> _events = new();
    private bool _isDisposed;

    public WorkerProcess(WorkerStart start)
    {
        Start = start;
        _process = new Process { StartInfo = WorkerPrograms.StartOf(start) };
        _process.OutputDataReceived += (_, line) => Take(line.Data);
        _process.ErrorDataReceived += (_, line) => Take(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public WorkerStart Start { get; }

    public int Id => _process.Id;

    /// <summary>Its exit status; null while it runs.</summary>
    public int? Status => _process.HasExited ? _process.ExitCode : null;

    /// <summary>Whether it was sent a signal.</summary>
    public bool IsSignalled { get; private set; }

    /// <summary>The lines that are no events.</summary>
    public IReadOnlyCollection<string> Log => _log;

    public IReadOnlyCollection<WorkerEvent> Events => _events;

    /// <summary>The last result of an embedded worker's health check: <c>healthy</c> or <c>unhealthy</c>.</summary>
    public string? Health => _events.LastOrDefault(static one => one.Name == "health")?.Job;

    /// <summary>Counts the events of one job, or of all jobs.</summary>
    public int Count(string name, string? job = null) =>
        _events.Count(one => one.Name == name && (job is null || one.Job == job));

    public bool HasLogged(string text) => _log.Any(line => line.Contains(text, StringComparison.OrdinalIgnoreCase));

    /// <summary>Sends signals, such as <c>TERM</c>, 50 ms apart.</summary>
    public Task SignalAsync(params string[] names) =>
        KillAsync(string.Join("; sleep 0.05; ", names.Select(name => $"kill -{name} {Id}")));

    /// <summary>Sends a signal to it, and right afterwards to another process.</summary>
    public Task SignalWithAsync(string name, int other) => KillAsync($"kill -{name} {Id} {other}");

    public void Dispose()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            _process.Kill(entireProcessTree: true);
            _process.Dispose();
        }
    }

    private async Task KillAsync(string script)
    {
        IsSignalled = true;
        using var shell = Process.Start("sh", ["-c", script]);
        await shell.WaitForExitAsync();
    }

    private void Take(string? line)
    {
        if (line is null)
        {
            return;
        }

        if (WorkerEvent.Parse(line) is { } parsed)
        {
            _events.Enqueue(parsed);
            return;
        }

        _log.Enqueue(line);
    }
}
