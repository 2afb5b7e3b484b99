using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Local;

/// <summary>One process of a local node, from its start to its end. Its creator holds the directory's lock.</summary>
internal sealed class NodeRun : IAsyncDisposable
{
    private const int ErrorLinesMax = 4;
    private const int ErrorCharactersMax = 600;
    private const int UnreadySecondsMax = 5;

    /// <summary>A node reports when it is ready. Only a slow node is probed for the cause of its delay.</summary>
    private static readonly TimeSpan ProbePause = TimeSpan.FromSeconds(1);

    /// <summary>These configure the application's heap, profiler, hot reload and telemetry.</summary>
    private static readonly string[] ApplicationVariables = ["DOTNET_", "COMPlus_", "CORECLR_", "ASPNETCORE_", "OTEL_"];

    private static readonly string[] MachineVariables =
    [
        "DOTNET_ROOT", "DOTNET_ROLL_FORWARD", "DOTNET_SYSTEM_NET_", "DOTNET_EnableDiagnostics",
        "DOTNET_EnableWriteXorExecute",
    ];

    private readonly ConcurrentQueue<string> _errors = new();
    private readonly LocalDirectory _directory;
    private readonly Action<NodeLine> _onLine;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isListening;
    private int _hasSignal;
    private volatile string _wait = "The node is starting.";

    /// <param name="directory">The directory, which must exist.</param>
    /// <param name="purpose">The purpose of the node.</param>
    /// <param name="chosen">The application's settings for the node.</param>
    /// <param name="onLine">Gets each line of the output, on any thread.</param>
    /// <exception cref="IOException">The directory cannot be used, or the program cannot be started.</exception>
    public NodeRun(
        LocalDirectory directory,
        NodePurpose purpose,
        IReadOnlyDictionary<string, string> chosen,
        Action<NodeLine> onLine)
    {
        _directory = directory;
        _onLine = onLine;
        directory.Withdraw();
        var key = directory.Prepare(Warnings.Add);
        var settings = LocalSettings.Create(directory, key, chosen);

        var start = NodeProgram.CreateStart(purpose);
        NodeProgram.Remove(start, ApplicationVariables, except: MachineVariables);
        Process = NodeProcess.Start(start, purpose, settings, Take);

        // The node refuses a port that is no number, before anything connects.
        var port = settings[LocalSettings.RestPort];
        var connector = new NodeConnector(directory);
        Access = new NodeAccess($"http://{NodeFolder.Loopback}:{port}", key)
        {
            Connect = token =>
                connector.ConnectToOwnAsync(Process, int.Parse(port, CultureInfo.InvariantCulture), token),
        };
    }

    /// <summary>A message for each key that this start had to replace.</summary>
    public List<string> Warnings { get; } = [];

    public NodeAccess Access { get; }

    public NodeProcess Process { get; }

    /// <summary>The last reason why the node was not ready.</summary>
    public string Wait => _wait;

    /// <summary>Whether the node runs, and <c>tm</c> has not asked for its directory.</summary>
    public bool IsWanted => !Process.Ended.IsCompleted && !_directory.IsReserved;

    /// <summary>Returns whether an exit status means bad settings, data that needs a decision, or a full disk.
    /// </summary>
    public static bool IsLasting(int status) => status is 2 or 3 or 5;

    /// <summary>Waits until the node is ready, or has served requests for a while. With a damaged vnode it never
    /// becomes ready, but the jobs of the other vnodes must run.</summary>
    /// <returns>False if the node has ended first, or <c>tm</c> has reserved the directory.</returns>
    public async Task<bool> WaitUntilUsableAsync(CancellationToken token)
    {
        for (var servingCount = 0; servingCount <= UnreadySecondsMax;)
        {
            Task news = Task.WhenAny(_ready.Task, Process.Ended).WaitAsync(ProbePause, token);
            await news.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            token.ThrowIfCancellationRequested();
            if (!IsWanted || _ready.Task.IsCompleted)
            {
                return IsWanted;
            }

            // Until the node listens, another program may own the port, and must not receive the key.
            if (_isListening && await Access.FindProblemAsync(token).ConfigureAwait(false) is { } problem)
            {
                _wait = $"The node is starting. {problem}";
                var (isServing, _) = await Access.GetAsync("/route/default", token).ConfigureAwait(false);
                servingCount += isServing ? 1 : 0;
            }
        }

        return true;
    }

    /// <summary>Describes the end of the node by its last errors.</summary>
    public string DescribeEnd(int status) =>
        string.Join(' ', [$"The node has ended with status {status}.", .. _errors]);

    /// <summary>Returns whether the node has got SIGTERM or SIGINT since the last call. It does not stop by itself.
    /// </summary>
    public bool TakeSignal() => Interlocked.Exchange(ref _hasSignal, 0) == 1;

    public ValueTask DisposeAsync() => Process.DisposeAsync();

    private void Take(string text)
    {
        if (text == "parent: listening")
        {
            _isListening = true;
        }
        else if (text == "parent: ready")
        {
            _ready.TrySetResult();
        }
        else if (text == "parent: signal")
        {
            Volatile.Write(ref _hasSignal, 1);
        }
        else
        {
            TakeLogLine(NodeLine.Parse(text));
        }
    }

    private void TakeLogLine(NodeLine line)
    {
        // The frames of a stack would push the cause out of the last lines.
        if (line.Level >= LogLevel.Error && line.Message.TrimStart() is not ("" or ['a', 't', ' ', ..]))
        {
            var error = $"{line.Message} {line.Exception}".Split('\n')[0].Trim();
            _errors.Enqueue(error[..Math.Min(error.Length, ErrorCharactersMax)]);
            if (_errors.Count > ErrorLinesMax)
            {
                _errors.TryDequeue(out _);
            }
        }

        _onLine(line);
    }
}
