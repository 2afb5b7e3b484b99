using System.Diagnostics;

namespace TimeMachine.Local;

/// <summary>Temporary access to a local node. If no application runs the node, the visit starts it, and it then sends
/// no webhooks.</summary>
internal sealed class NodeVisit : IAsyncDisposable
{
    private const int FailedConnectionsMax = 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan OthersMax = TimeSpan.FromSeconds(30);
    private IDisposable? _lock;
    private DirectoryOwner? _owner;
    private NodeRun? _run;

    public NodeAccess Access { get; private set; } = null!;

    /// <inheritdoc cref="NodeRun.Warnings"/>
    public IReadOnlyList<string> Warnings => _run?.Warnings ?? [];

    /// <summary>Waits until the node serves requests.</summary>
    /// <param name="directory">The node's directory.</param>
    /// <param name="token">Ends the wait.</param>
    /// <exception cref="IOException">There is no node, or it does not start.</exception>
    public async Task OpenAsync(LocalDirectory directory, CancellationToken token)
    {
        directory.CheckUsed();
        if (DirectoryOwner.IsLink(directory.LockFile))
        {
            // Taking the lock would create the link's target, possibly as root.
            throw new IOException($"'{directory.LockFile}' is a link. Delete it.");
        }

        var waited = Stopwatch.StartNew();
        var failedCount = 0;
        while ((_lock = directory.TryLock()) is null)
        {
            if (directory.ReadPublished() is { } published)
            {
                if (await published.FindObstacleAsync(token).ConfigureAwait(false) is not { } obstacle)
                {
                    Access = published;
                    return;
                }

                if (++failedCount == FailedConnectionsMax)
                {
                    throw new IOException(obstacle);
                }
            }

            if (waited.Elapsed > OthersMax)
            {
                throw new IOException(
                    "Another tm is using the directory, or its application cannot start the node. "
                    + "To reach a running 'tm dev', use --profile dev.");
            }

            await Task.Delay(Pause, token).ConfigureAwait(false);
        }

        _owner = DirectoryOwner.FindIfOther(directory);

        // With other settings, the node could remove finished jobs sooner than the application has chosen.
        var settings = new SavedSettings(directory).Read();
        settings.Remove(LocalSettings.RestPort);
        _run = new NodeRun(directory, NodePurpose.Inspection, settings, static _ => { });
        Access = _run.Access;
        await WaitForAsync(_run, directory, token).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        using var held = _lock;
        if (_run is not null)
        {
            await _run.Process.StopAsync().ConfigureAwait(false);
            await _run.DisposeAsync().ConfigureAwait(false);
        }

        _owner?.ReturnFiles();
    }

    private static async Task WaitForAsync(NodeRun run, LocalDirectory directory, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(StartMax);
        try
        {
            if (!await run.WaitUntilUsableAsync(limit.Token).ConfigureAwait(false))
            {
                if (!run.Process.Ended.IsCompleted)
                {
                    throw new IOException("Another tm has reserved the directory.");
                }

                var status = await run.Process.Ended.WaitAsync(token).ConfigureAwait(false);
                throw new IOException(directory.DescribeShortage() + run.DescribeEnd(status));
            }
        }
        catch (OperationCanceledException error) when (!token.IsCancellationRequested)
        {
            throw new IOException($"The node is not ready after {StartMax.TotalMinutes} minutes. {run.Wait}", error);
        }
    }
}
