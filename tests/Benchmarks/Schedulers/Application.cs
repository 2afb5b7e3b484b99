using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>A process of a program in Peers, which creates and runs jobs.</summary>
internal sealed class Application : IDisposable
{
    private readonly Channel<string> _replies = Channel.CreateUnbounded<string>();
    private readonly ConcurrentDictionary<long, long> _startsUs;
    private readonly Process _process;
    private volatile TaskCompletionSource<Application>? _working;

    /// <summary>Starts the process. Its first reply has the product's versions.</summary>
    /// <param name="command">The program's file and its arguments.</param>
    /// <param name="startsUs">Gets the start of each job's first complete attempt, in us since 1970. A silo
    /// counts from the job's time instead.</param>
    /// <param name="runtime">The program that runs the file.</param>
    public Application(
        IEnumerable<string> command, ConcurrentDictionary<long, long> startsUs, string runtime = "dotnet")
    {
        _startsUs = startsUs;
        _process = Process.Start(new ProcessStartInfo(runtime, command)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        _process.OutputDataReceived += (_, line) => Read(line.Data);
        _process.BeginOutputReadLine();
    }

    public static string ProgramFile => FileOf("TimeMachine.BenchmarkApplication");

    public int ProcessId => _process.Id;

    /// <summary>How many jobs ran here that had run before.</summary>
    public int RepeatCount { get; private set; }

    public static string FileOf(string name) => Path.Combine(
        AppContext.BaseDirectory, "..", "..", name, new DirectoryInfo(AppContext.BaseDirectory).Name, $"{name}.dll");

    public async Task<string> AskAsync(string command)
    {
        await _process.StandardInput.WriteLineAsync(command);
        return await ReadReplyAsync();
    }

    public async Task<string> ReadReplyAsync() =>
        await _replies.Reader.WaitToReadAsync().AsTask().WaitAsync(Loops.Patience)
            ? await _replies.Reader.ReadAsync()
            : throw new RunFailedException("the application has ended");

    /// <summary>Returns this application when it next begins a job that takes time.</summary>
    public Task<Application> WaitForWorkAsync()
    {
        _working = new TaskCompletionSource<Application>(TaskCreationOptions.RunContinuationsAsynchronously);
        return _working.Task;
    }

    public void Kill() => _process.Kill();

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private void Read(string? line)
    {
        var invariant = CultureInfo.InvariantCulture;
        switch (line?.Split(' '))
        {
            case null:
                _replies.Writer.Complete();
                break;
            case ["ran", var number, var startUs]:
                RepeatCount += _startsUs.TryAdd(long.Parse(number, invariant), long.Parse(startUs, invariant)) ? 0 : 1;
                break;
            case ["working"]:
                _working?.TrySetResult(this);
                break;
            case ["done", .. var words]:
                _replies.Writer.TryWrite(string.Join(' ', words));
                break;
            default:
                Console.Error.WriteLine(line);
                break;
        }
    }
}
