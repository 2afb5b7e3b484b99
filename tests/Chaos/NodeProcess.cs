using System.Diagnostics;
using System.IO.Enumeration;

namespace TimeMachine.Chaos;

/// <summary>Runs one node as a process, and restarts it when it ends by itself or is killed.</summary>
internal sealed class NodeProcess : IDisposable
{
    private const string EvictionLine = "I have been told I am dead";
    private const string WithFewDescriptors =
        "ulimit -n \"$1\" && for ((i = 0; i < $2; i++)); do exec {fd}< /dev/null; done && exec dotnet \"${@:3}\"";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(60);
    private readonly NodeBuilds _builds;
    private readonly Machine? _machine;
    private readonly StreamWriter _log;
    private readonly TimeMachineClient _client;
    private readonly Lock _gate = new();
    private Process _process;
    private Task _supervision;
    private bool _isToRun = true;
    private volatile bool _isEvicted;

    /// <summary>Starts it.</summary>
    /// <param name="name">The node.</param>
    /// <param name="restUrl">Its REST interface.</param>
    /// <param name="builds">The versions that it can be started with.</param>
    /// <param name="directory">The node's own directory.</param>
    /// <param name="machine">The machine as the node sees it; null for the real one.</param>
    public NodeProcess(
        string name, string restUrl, NodeBuilds builds, string directory, Machine? machine)
    {
        (Name, RestUrl, _builds, Directory, _machine) = (name, restUrl, builds, directory, machine);
        _client = new TimeMachineClient(new() { Urls = { restUrl }, RetryFor = TimeSpan.Zero });
        IsOlder = builds.Older is not null;
        _log = new StreamWriter(Path.Combine(directory, "node.log"), append: true) { AutoFlush = true };
        _process = Start();
        _supervision = SuperviseAsync();
    }

    /// <summary>The node's name.</summary>
    public string Name { get; }

    /// <summary>Its REST interface.</summary>
    public string RestUrl { get; }

    /// <summary>The id of its present process.</summary>
    public int ProcessId => _process.Id;

    /// <summary>Whether the next process is of the older version.</summary>
    public bool IsOlder { get; set; }

    /// <summary>More arguments of the next process.</summary>
    public IReadOnlyList<string> MoreSettings { get; set; } = [];

    /// <summary>The descriptor limit of the next process, and how many of them are in use before it begins; null for
    /// the limit of this program.</summary>
    public (int Limit, int Inherited)? Descriptors { get; set; }

    /// <summary>The node's own directory, with <c>data</c> and <c>raft</c>.</summary>
    public string Directory { get; }

    /// <summary>The machine as the node sees it.</summary>
    /// <exception cref="InvalidOperationException">The cluster has no such machines.</exception>
    public Machine Machine => _machine ?? throw new InvalidOperationException("the machine is the real one");

    /// <summary>The exit status of the last process that ended; null before one has.</summary>
    public int? LastStatus { get; private set; }

    /// <summary>How often it was restarted.</summary>
    public int Restarts { get; private set; }

    /// <summary>How many of its processes have ended.</summary>
    public int Ends { get; private set; }

    /// <summary>How many of its processes ended because the other nodes had declared them dead. This happens if a
    /// process gets no CPU for a minute.</summary>
    public int Evictions { get; private set; }

    /// <summary>Sends one GET to this node.</summary>
    /// <returns>The body; null if the request fails.</returns>
    public async Task<string?> ReadAsync(string path)
    {
        try
        {
            return (await _client.SendAsync(new RestRequest(HttpMethod.Get, path))).Body;
        }
        catch (TimeMachineException)
        {
            return null;
        }
    }

    /// <summary>Returns the bytes of all files in one of the node's directories, without those that disappear while
    /// they are counted.</summary>
    public long BytesIn(string name) => new FileSystemEnumerable<long>(
        Path.Combine(Directory, name),
        static (ref entry) => entry.IsDirectory ? 0 : entry.Length,
        new EnumerationOptions { RecurseSubdirectories = true }).Sum();

    /// <summary>Counts the lines with a text that its processes have printed.</summary>
    public int CountLines(string text) => File.ReadLines(Path.Combine(Directory, "node.log"))
        .Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Kills the process. The supervisor restarts it.</summary>
    public void Kill()
    {
        lock (_gate)
        {
            _process.Kill();
        }
    }

    /// <summary>Stops the process gracefully. The supervisor does not restart it.</summary>
    /// <exception cref="TimeoutException">It does not end within 60 s; it is killed.</exception>
    public async Task StopAsync()
    {
        lock (_gate)
        {
            _isToRun = false;
            if (!_process.HasExited)
            {
                Signals.Send(_process.Id, Signals.Terminate);
            }
        }

        try
        {
            await _process.WaitForExitAsync().WaitAsync(StopMax);
        }
        catch (TimeoutException)
        {
            _process.Kill();
            throw new TimeoutException($"{Name} did not stop within {StopMax.TotalSeconds:N0} s");
        }

        await WaitLeftAloneAsync();
    }

    /// <summary>Kills the process, if it still runs. The supervisor does not restart it.</summary>
    public Task KillAndStopAsync()
    {
        lock (_gate)
        {
            _isToRun = false;
            _process.Kill();
        }

        return WaitLeftAloneAsync();
    }

    /// <summary>Starts it again after <see cref="StopAsync"/>.</summary>
    public void StartAgain()
    {
        _isToRun = true;
        _process.Dispose();
        _process = Start();
        _supervision = SuperviseAsync();
    }

    /// <summary>Moves one of the node's directories over another one. Only while the node is stopped.</summary>
    public void Move(string from, string to)
    {
        var (source, target) = (Path.Combine(Directory, from), Path.Combine(Directory, to));
        if (System.IO.Directory.Exists(target))
        {
            System.IO.Directory.Delete(target, recursive: true);
        }

        System.IO.Directory.Move(source, target);
    }

    /// <summary>Copies one of the node's directories. Only while the node is stopped.</summary>
    public void Copy(string from, string to)
    {
        var source = Path.Combine(Directory, from);
        foreach (var file in System.IO.Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(Directory, to, Path.GetRelativePath(source, file));
            System.IO.Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    /// <summary>Stops the process gracefully. The supervisor restarts it.</summary>
    public async Task RestartAsync()
    {
        var process = _process;
        Signals.Send(process.Id, Signals.Terminate);
        await process.WaitForExitAsync().WaitAsync(StopMax);
    }

    /// <summary>Kills it, if it still runs.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isToRun = false;
            if (!_process.HasExited)
            {
                _process.Kill();
            }
        }

        _process.WaitForExit();
        _client.Dispose();
        _log.Dispose();
        _machine?.Dispose();
    }

    private Task WaitLeftAloneAsync() => _supervision.WaitAsync(StopMax);

    private Process Start()
    {
        string[] arguments = [.. IsOlder ? _builds.Older! : _builds.Newer, .. MoreSettings];
        var start = Descriptors is var (limit, inherited)
            ? new ProcessStartInfo("bash", ["-c", WithFewDescriptors, "bash", $"{limit}", $"{inherited}", .. arguments])
            : new ProcessStartInfo(_builds.Command[0], [.. _builds.Command.Skip(1), .. arguments]);
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);

        // A run may use a temporary disk, and older releases would refuse the setting that allows it.
        start.Environment["DOTNET_ENVIRONMENT"] = "Development";
        foreach (var (name, value) in _machine?.Environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        if (_builds.LimitMib is { } limitMib)
        {
            // In a container, the runtime gives the heap three quarters of the limit.
            var limitBytes = (long)limitMib << 20;
            start.Environment["DOTNET_GCHeapHardLimit"] = $"0x{limitBytes * 3 / 4:X}";
        }

        var process = Process.Start(start) ?? throw new InvalidOperationException("dotnet did not start");
        process.OutputDataReceived += (_, line) => Note(line.Data);
        process.ErrorDataReceived += (_, line) => Note(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private void Note(string? line)
    {
        if (line is not null)
        {
            lock (_log)
            {
                _log.WriteLine(line);
                _isEvicted |= line.Contains(EvictionLine, StringComparison.Ordinal);
            }
        }
    }

    private async Task SuperviseAsync()
    {
        while (true)
        {
            await _process.WaitForExitAsync();
            (Evictions, _isEvicted) = (Evictions + (_isEvicted ? 1 : 0), false);
            Ends++;
            LastStatus = _process.ExitCode;
            Note($"ended with status {LastStatus}");
            await Task.Delay(Pause);
            lock (_gate)
            {
                if (!_isToRun)
                {
                    return;
                }

                _process.Dispose();
                _process = Start();
                Restarts++;
            }
        }
    }
}
