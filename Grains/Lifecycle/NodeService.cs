using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>This process's node. It runs the background loops, and closes what the <see cref="NodeOpener"/> has opened.
/// <see cref="NodeSteps"/> decides the order.</summary>
internal sealed partial class NodeService(
    LocalNode local,
    NodeOpener opener,
    IEnumerable<IBackgroundLoop> loops,
    Readiness readiness,
    TrustedKeys keys,
    PlanClient plans,
    HistoryLoop history,
    NodeExit exit,
    ILogger<NodeService> log) : INode, IDisposable
{
    private static readonly TimeSpan HandoverMax = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan FinishMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReturnMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CoverMax = TimeSpan.FromSeconds(2);
    private readonly CancellationTokenSource _stopping = new();
    private Task[] _runs = [];

    public NodeOpener Opener => opener;

    public long? CatalogRevision => local.Host?.Routes.Revision.Value;

    public Task WaitForCatalogAsync(long known) =>
        local.Host?.WaitForNewsAsync(() => CatalogRevision != known) ?? Task.CompletedTask;

    public bool IsReady(out string reason) => readiness.IsReady(out reason);

    public bool HasProcessEnded(ulong process) => opener.HasProcessEnded(process);

    public long? ClusterTimeMs => keys.ClusterTimeMs;

    public StoredKeys? ReadKeys() => keys.Read();

    public StoredKeys? FindKey(ReadOnlySpan<byte> sha256) => keys.Find(sha256);

    public Task HandOverAsync(CancellationToken cancellationToken)
    {
        readiness.BeginStopping();
        return local.Host is { } host ? HandOverAsync(host, cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Opens a step. An error is reported here, and cancels the start.</summary>
    public async Task OpenOrRefuseAsync(Func<NodeService, CancellationToken, Task> open, CancellationToken token)
    {
        try
        {
            await open(this, token);
        }
        catch (Exception error) when (error is not OperationCanceledException || !token.IsCancellationRequested)
        {
            if (error is OutOfMemoryException)
            {
                exit.Fail(error);
            }
            else if (token.IsCancellationRequested)
            {
                LogFailedWhileStopping(error, local.Name);
            }
            else
            {
                exit.Refuse(error);
            }

            throw new OperationCanceledException("The node cannot start.");
        }
    }

    public Task StartLoopsAsync()
    {
        var host = local.Host!;
        var stopping = _stopping.Token;
        _runs = [.. loops.Select(loop => Task.Run(() => RunLoopAsync(loop, host, stopping), CancellationToken.None))];
        return Task.CompletedTask;
    }

    /// <summary>Waits until every loop has ended.</summary>
    public async Task StopLoopsAsync()
    {
        readiness.BeginStopping();
        await _stopping.CancelAsync();
        await Task.WhenAll(_runs);
    }

    /// <summary>Finishes the open jobs, returns the shares, and then records how far the log has got.</summary>
    public async Task SettleAsync(CancellationToken hurry)
    {
        if (local.Host is not { } host)
        {
            return;
        }

        await FinishJobsAsync(host, hurry);
        await host.ReturnSharesAsync(ReturnMax, hurry);
        await host.CoverLogAsync(CoverMax, hurry);
        await plans.NoteDiskAsync(host, CancellationToken.None);
        history.Save(finalBatch: (await host.ReadStateAsync()).Mark.Batch);
    }

    public async Task CloseDiskAsync(CancellationToken hurry)
    {
        var hasSettled = local.Host is not null;
        local.Host = null;
        using (var host = opener.Host)
        {
            // The node's thread may send jobs before the start is complete.
            if (host is not null && !hasSettled)
            {
                await FinishJobsAsync(host, hurry);
            }
        }

        LogStopped(local.Name);
    }

    public void Dispose() => _stopping.Dispose();

    private async Task RunLoopAsync(IBackgroundLoop loop, NodeHost host, CancellationToken stopping)
    {
        try
        {
            await loop.RunAsync(host, stopping);
        }
        catch (Exception error) when (error is not OutOfMemoryException && stopping.IsCancellationRequested)
        {
            // During a stop, the loops no longer retry a failed call.
            if (error is not OperationCanceledException)
            {
                LogFailedWhileStopping(error, local.Name);
            }
        }
        catch (Exception error)
        {
            exit.Fail(error);
        }
    }

    /// <summary>Ends the node's attempts, so that no recipient gets a job twice.</summary>
    private async Task FinishJobsAsync(NodeHost host, CancellationToken hurry)
    {
        readiness.BeginStopping();
        var isWaitOver = host.StartTimeLimit(HandoverMax, hurry);
        await HandOverAsync(host, hurry);

        // This node may still lead vnodes. Unless it commits their outcomes, it repeats those jobs after a restart.
        await host.FinishClaimsAsync(FinishMax, hurry);
        var openCount = await host.CountOpenWebhooksAsync();
        if (openCount > 0 && !isWaitOver())
        {
            LogWaitsForWebhooks(local.Name, openCount);
            await host.FinishWebhooksAsync(isWaitOver);
        }
    }

    private async Task HandOverAsync(NodeHost host, CancellationToken hurry)
    {
        if (await host.HandOverAsync(HandoverMax, hurry) is > 0 and var left)
        {
            LogLeftLeading(local.Name, left);
        }
    }

    [LoggerMessage(LogLevel.Information, "Node {Node} has stopped.")]
    private partial void LogStopped(string node);

    [LoggerMessage(LogLevel.Information, "Node {Node} waits for {OpenCount} open webhooks before it stops.")]
    private partial void LogWaitsForWebhooks(string node, int openCount);

    [LoggerMessage(LogLevel.Warning, "Background work of node {Node} failed while the node was stopping.")]
    private partial void LogFailedWhileStopping(Exception error, string node);

    [LoggerMessage(LogLevel.Warning, "Node {Node} stops with {GroupCount} groups that it could not hand over.")]
    private partial void LogLeftLeading(string node, int groupCount);
}
