using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Local;

/// <summary>Keeps a node running on a directory. While another process has the directory's lock, it uses the node of
/// that process, and it takes over when that process ends.</summary>
internal sealed partial class NodeSupervisor(
    LocalDirectory directory, IReadOnlyDictionary<string, string> settings, ILogger log, Func<bool> isStopping)
{
    /// <summary>A start can fail because another program was quicker to take a port, or because the node of a killed
    /// application has not ended yet.</summary>
    private const int FirstTriesMax = 3;

    private const string Reserved = "tm has reserved the directory. The node starts again when tm has ended.";

    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SignalPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RestartPauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RestartPauseMax = TimeSpan.FromSeconds(30);

    /// <summary>After this uptime, the pauses between restarts begin again at their minimum.</summary>
    private static readonly TimeSpan StableAfter = TimeSpan.FromMinutes(1);

    private int _failureCount;
    private bool _hasDirectory;

    public NodeStatus Status { get; } = new();

    private ProcessFile Process => field ??= new(directory, TimeProvider.System, LogProcessFileUnused);

    /// <summary>Runs until the token is canceled, and then stops the node.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var process = Process;
        try
        {
            while (true)
            {
                try
                {
                    using var held = await TakeLockAsync(stop).ConfigureAwait(false);
                    await RunNodeAsync(stop).ConfigureAwait(false);
                }
                catch (Exception error) when (error is IOException or UnauthorizedAccessException)
                {
                    Fail(error.Message, isLasting: true);
                }

                await PauseAsync(stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Status.SetDown("The application has stopped.");
        }
    }

    private static TimeSpan RestartPauseOf(int failureCount)
    {
        var doubled = RestartPauseMin * Math.Pow(2, Math.Min(failureCount - 1, 16));
        return doubled < RestartPauseMax ? doubled : RestartPauseMax;
    }

    /// <summary>A reservation ends the pause, because a repair may remove the cause of the failures.</summary>
    private async Task PauseAsync(CancellationToken stop)
    {
        var paused = Stopwatch.StartNew();
        while (!directory.IsReserved)
        {
            await Task.Delay(LockPause, stop).ConfigureAwait(false);
            if (paused.Elapsed >= RestartPauseOf(_failureCount))
            {
                return;
            }
        }

        _failureCount = 0;
    }

    private async Task<IDisposable> TakeLockAsync(CancellationToken stop)
    {
        // If the directory disappears later, an empty one must not take its place.
        if (!_hasDirectory)
        {
            directory.Create();
            _hasDirectory = true;
        }

        while (true)
        {
            if (directory.TryLock() is { } held)
            {
                return held;
            }

            Share(directory.ReadPublished());
            await Task.Delay(LockPause, stop).ConfigureAwait(false);
        }
    }

    private void Share(NodeAccess? published)
    {
        if (published is null && directory.IsReserved)
        {
            Status.SetPaused(Reserved);
        }
        else if (published is null)
        {
            Status.SetDown("Another process has the directory: an instance whose node is starting, or tm.");
        }
        else if (published.Url != Status.Access?.Url || published.Key != Status.Access.Key)
        {
            LogShared(directory.FullPath, published.Url, directory.KeyFile);
            SetUp(published);
        }
    }

    private void SetUp(NodeAccess access)
    {
        access.NameProcess = Process.Open;
        Status.SetUp(access);
    }

    private async Task RunNodeAsync(CancellationToken stop)
    {
        Status.SetDown("The node is starting.");
        var run = new NodeRun(directory, NodePurpose.Alone, settings, Forward);
        await using (run.ConfigureAwait(false))
        {
            var age = Stopwatch.StartNew();
            Status.SetStarting(run);
            if (await run.WaitUntilUsableAsync(stop).ConfigureAwait(false))
            {
                await ServeAsync(run, stop).ConfigureAwait(false);
            }

            var isReserved = directory.IsReserved;
            if (isReserved)
            {
                LogReserved(directory.FullPath);
            }

            Status.SetDown("The node is stopping.");
            await run.Process.StopAsync().ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
            if (isReserved || !run.Process.Ended.IsCompleted)
            {
                return;
            }

            var status = await run.Process.Ended.WaitAsync(stop).ConfigureAwait(false);
            if (age.Elapsed >= StableAfter)
            {
                _failureCount = 0;
            }

            Fail(run.DescribeEnd(status), NodeRun.IsLasting(status));
        }
    }

    private async Task ServeAsync(NodeRun run, CancellationToken stop)
    {
        TryWrite(() => directory.WriteSettings(settings));
        TryWrite(() => directory.Publish(run.Access.Url));
        LogRunning(directory.FullPath, run.Access.Url, directory.KeyFile);
        SetUp(run.Access);

        await WaitForEndAsync(run, stop).ConfigureAwait(false);
        TryWrite(directory.Withdraw);
    }

    /// <summary>Returns when the node has ended or is to be stopped. A signal stops it, unless the application has got
    /// one too: its workers then still need the node.</summary>
    private async Task WaitForEndAsync(NodeRun run, CancellationToken stop)
    {
        while (run.IsWanted && !stop.IsCancellationRequested)
        {
            var hasSignal = run.TakeSignal();
            await run.Process.WaitForEndAsync(SignalPause, stop).ConfigureAwait(false);
            if (hasSignal && isStopping())
            {
                LogSignalIgnored();
            }
            else if (hasSignal)
            {
                return;
            }
        }
    }

    /// <summary>On a full disk, the node still sends its jobs.</summary>
    private void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogAddressUnwritten(error.Message);
        }
    }

    private void Fail(string reason, bool isLasting)
    {
        var failure = $"The local node of Time Machine DB in '{directory.FullPath}' is not running. "
            + directory.DescribeShortage() + DirectoryOwner.DescribeForbidden(directory) + reason;
        _failureCount++;
        Status.SetFailed(failure, failsTheStart: isLasting || _failureCount >= FirstTriesMax);
        LogFailed(failure);
    }

    /// <summary>Lines below the level Warning are logged as Debug.</summary>
    private void Forward(NodeLine line)
    {
        var level = line.Level < LogLevel.Warning ? LogLevel.Debug : line.Level;
        LogLine(level, line.Message, line.Exception is null ? "" : Environment.NewLine + line.Exception);
    }

    [LoggerMessage(
        LogLevel.Information,
        "The local node runs in {Directory}. Its console is at {Url}/console: sign in with the content of {KeyFile}")]
    private partial void LogRunning(string directory, string url, string keyFile);

    [LoggerMessage(
        LogLevel.Information,
        "Another instance runs the local node in {Directory}, and this one shares it. Its console is at "
        + "{Url}/console: sign in with the content of {KeyFile}")]
    private partial void LogShared(string directory, string url, string keyFile);

    [LoggerMessage(LogLevel.Debug, "The local node has got a signal, but runs until the application has stopped.")]
    private partial void LogSignalIgnored();

    [LoggerMessage(
        LogLevel.Warning, "tm has reserved {Directory}. The local node stops, and starts again when tm has ended.")]
    private partial void LogReserved(string directory);

    [LoggerMessage(LogLevel.Error, "{Failure}")]
    private partial void LogFailed(string failure);

    [LoggerMessage(LogLevel.Warning, "tm and other instances may not find the local node: {Reason}")]
    private partial void LogAddressUnwritten(string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "The local node cannot watch this process, so its jobs wait for their leases after a kill: {Reason}")]
    private partial void LogProcessFileUnused(string reason);

    [LoggerMessage("Local node: {Text}{Details}")]
    private partial void LogLine(LogLevel level, string text, string details);
}
