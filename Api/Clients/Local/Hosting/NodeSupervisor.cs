using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Local;

/// <summary>Keeps a node running on a directory. While another process has the directory's lock, it uses the node of
/// that process, and it takes over when that process ends.</summary>
internal sealed partial class NodeSupervisor(
    LocalDirectory directory, IReadOnlyDictionary<string, string> settings, ILogger log, Func<bool> isStopping)
{
    /// <summary>A start can fail because another program was quicker to take a port.</summary>
    private const int FirstTriesMax = 3;

    private const string Reserved = "tm has reserved the directory. The node starts again when tm has ended.";

    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ObstaclePause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SignalPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RestartPauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RestartPauseMax = TimeSpan.FromSeconds(30);

    /// <summary>The time between the checks for a reservation, a signal and lost files. A node's end needs none.
    /// </summary>
    private static readonly TimeSpan CheckPause = TimeSpan.FromSeconds(5);

    /// <summary>After this uptime, the pauses between restarts begin again at their minimum.</summary>
    private static readonly TimeSpan StableAfter = TimeSpan.FromMinutes(1);

    private int _failureCount;
    private bool _hasDirectory;
    private bool _isStoreNew;
    private string? _lastObstacle;

    public NodeStatus Status { get; } = new();

    private ProcessFile Process => field ??= new(directory, TimeProvider.System, LogProcessFileUnused);

    /// <summary>Runs the node.</summary>
    /// <param name="release">Until it is canceled, the node's schedules create no jobs.</param>
    /// <param name="stop">Stops the node.</param>
    public async Task RunAsync(CancellationToken release, CancellationToken stop)
    {
        using var process = Process;
        try
        {
            while (true)
            {
                try
                {
                    using var held = await TakeLockAsync(stop).ConfigureAwait(false);
                    await RunNodeAsync(release, stop).ConfigureAwait(false);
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
            Status.SetStopped();
        }
    }

    private static TimeSpan RestartPauseOf(int failureCount)
    {
        var doubled = RestartPauseMin * Math.Pow(2, Math.Min(failureCount - 1, 16));
        return doubled < RestartPauseMax ? doubled : RestartPauseMax;
    }

    /// <summary>A starting node may already be sending jobs, so a stop does not kill it.</summary>
    private static async Task<bool> WaitUntilUsableAsync(NodeRun run, CancellationToken stop)
    {
        try
        {
            return await run.WaitUntilUsableAsync(stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return false;
        }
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

            Status.HasMetOthers = true;
            Status.AcceptDirectory();
            await ShareAsync(directory.ReadPublished(), stop).ConfigureAwait(false);
            await Task.Delay(LockPause, stop).ConfigureAwait(false);
        }
    }

    private async Task ShareAsync(NodeAccess? published, CancellationToken stop)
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
            await ConnectAsync(published, stop).ConfigureAwait(false);
        }
    }

    private async Task ConnectAsync(NodeAccess published, CancellationToken stop)
    {
        var obstacle = await published.FindObstacleAsync(stop).ConfigureAwait(false);
        var isNews = obstacle != _lastObstacle;
        _lastObstacle = obstacle;
        if (obstacle is null)
        {
            LogShared(directory.FullPath, published.Url, directory.KeyFile);
            SetUp(published);
            return;
        }

        if (isNews)
        {
            LogWarning(obstacle);
        }

        Status.SetPaused(obstacle);
        await Task.Delay(ObstaclePause, stop).ConfigureAwait(false);
    }

    private void SetUp(NodeAccess access)
    {
        access.NameProcess = Process.Open;
        Status.SetUp(access);
    }

    private async Task RunNodeAsync(CancellationToken release, CancellationToken stop)
    {
        Status.SetDown("The node is starting.");
        if (!_isStoreNew && !directory.IsUsed)
        {
            _isStoreNew = true;
            LogNewStore(directory.FullPath);
        }

        var run = new NodeRun(directory, NodePurpose.Alone, settings, Forward);
        run.Warnings.ForEach(LogWarning);
        await using (run.ConfigureAwait(false))
        {
            using var onRelease = release.Register(run.Process.ReleaseSchedules);
            var age = Stopwatch.StartNew();
            Status.SetStarting(run);
            if (await WaitUntilUsableAsync(run, stop).ConfigureAwait(false))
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
        _isStoreNew = false;
        TryWrite(() => new SavedSettings(directory).Write(settings));
        var isPublished = TryWrite(() => directory.Publish(run.Access.Url));
        LogRunning(directory.FullPath, run.Access.Url, directory.KeyFile);
        SetUp(run.Access);

        await WaitForEndAsync(run, isPublished, stop).ConfigureAwait(false);
        TryWrite(directory.Withdraw);
    }

    /// <summary>Returns when the node has ended or is to be stopped. A signal stops it, unless the application has got
    /// one too: its workers then still need the node.</summary>
    private async Task WaitForEndAsync(NodeRun run, bool isPublished, CancellationToken stop)
    {
        while (run.IsWanted && !stop.IsCancellationRequested)
        {
            if (isPublished && directory.HasLost(run.Access))
            {
                LogFilesLost(directory.FullPath);
                return;
            }

            var hasSignal = run.TakeSignal();
            await run.Process.WaitForEndAsync(hasSignal ? SignalPause : CheckPause, stop).ConfigureAwait(false);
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
    private bool TryWrite(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogAddressUnwritten(error.Message);
            return false;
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
}
