using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>The life of this process's node. Opens the node once the silo is a member of the cluster, runs its
/// background loops, and closes it when the silo stops.</summary>
internal sealed partial class NodeService(
    LocalNode local,
    NodeOpener opener,
    IEnumerable<IBackgroundLoop> loops,
    Readiness readiness,
    TrustedKeys keys,
    PlanClient plans,
    HistoryLoop history,
    NodeExit exit,
    ILogger<NodeService> log) : ILifecycleParticipant<ISiloLifecycle>, INode, IDisposable
{
    private static readonly TimeSpan HandoverMax = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan FinishMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CoverMax = TimeSpan.FromSeconds(2);
    private readonly CancellationTokenSource _stopping = new();
    private Task _run = Task.CompletedTask;

    public long? CatalogRevision => local.Host?.Routes.Revision.Value;

    public void Participate(ISiloLifecycle observer) => observer.Subscribe(
        nameof(NodeService), ServiceLifecycleStage.Active, StartAsync, StopAsync);

    public bool IsReady(out string reason) => readiness.IsReady(out reason);

    public StoredKeys? ReadKeys() => keys.Read();

    public async Task HandOverAsync(CancellationToken cancellationToken)
    {
        readiness.BeginStopping();
        if (local.Host is { } host && await host.HandOverAsync(HandoverMax, cancellationToken) is > 0 and var left)
        {
            LogLeftLeading(local.Name, left);
        }
    }

    /// <summary>The container calls this before it disposes of the links, which the node's thread uses.</summary>
    public void Dispose()
    {
        // A silo whose start has failed may be disposed of without a stop.
        if (!_stopping.IsCancellationRequested)
        {
            _stopping.Cancel();
        }

        local.Host?.Dispose();
        _stopping.Dispose();
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        var stopping = _stopping.Token;
        _run = Task.Run(() => RunAsync(stopping), CancellationToken.None);
        _run.EndProcessOnFailure(CancellationToken.None);
        return Task.CompletedTask;
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            if (await TryOpenAsync(stopping) is { } host)
            {
                await RunLoopsAsync(host, stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            LogStopped(local.Name);
        }
        catch (Exception error) when (error is not OutOfMemoryException && stopping.IsCancellationRequested)
        {
            // During a stop, the loops no longer retry a failed call.
            LogFailedWhileStopping(error, local.Name);
        }
        catch (Exception error)
        {
            exit.Fail(error);
        }
    }

    private async Task<NodeHost?> TryOpenAsync(CancellationToken token)
    {
        try
        {
            return await opener.OpenAsync(token);
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            exit.Refuse(error);
            return null;
        }
    }

    /// <summary>Runs the background loops until all have ended or one fails.</summary>
    private async Task RunLoopsAsync(NodeHost host, CancellationToken token)
    {
        await foreach (var ended in Task.WhenEach(loops.Select(loop => Task.Run(() => loop.RunAsync(host, token)))))
        {
            await ended;
        }
    }

    /// <summary>Hands over this node's leaderships, so that no recipient gets a job twice; then closes the disk.
    /// </summary>
    private async Task StopAsync(CancellationToken cancellationToken)
    {
        readiness.BeginStopping();
        await _stopping.CancelAsync();
        await _run.WaitAsync(CancellationToken.None);
        if (local.Host is not { } host)
        {
            return;
        }

        await HandOverAsync(cancellationToken);

        // This node may still lead vnodes. Unless it commits their outcomes, it repeats those jobs after a restart.
        await host.FinishClaimsAsync(FinishMax, cancellationToken);
        await host.CoverLogAsync(CoverMax, cancellationToken);
        await plans.NoteDiskAsync(host, CancellationToken.None);
        var finalBatch = (await host.ReadStateAsync()).Mark.Batch;
        await Task.Run(() => history.Save(finalBatch), CancellationToken.None);
        local.Host = null;
        await Task.Run(host.Dispose, CancellationToken.None);
    }

    [LoggerMessage(LogLevel.Information, "Node {Node} has stopped.")]
    private partial void LogStopped(string node);

    [LoggerMessage(LogLevel.Warning, "Background work of node {Node} failed while the node was stopping.")]
    private partial void LogFailedWhileStopping(Exception error, string node);

    [LoggerMessage(LogLevel.Warning, "Node {Node} stops with {GroupCount} groups that it could not hand over.")]
    private partial void LogLeftLeading(string node, int groupCount);
}
