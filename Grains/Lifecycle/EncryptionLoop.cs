using Microsoft.Extensions.Logging;
using TimeMachine.Core.Calls;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Re-encrypts the credentials of routes after the first encryption key has changed. Each change of a route
/// waits for all nodes, so this loop is separate from the one that repairs the cluster.</summary>
internal sealed partial class EncryptionLoop(RouteSeal seal, TimeProvider time, ILogger<EncryptionLoop> log)
    : IBackgroundLoop
{
    private static readonly TimeSpan EncryptEvery = TimeSpan.FromMilliseconds(500);
    private bool _hasReportedLoss;

    public async Task RunAsync(NodeHost host, CancellationToken stopping)
    {
        var stale = new StaleRoutes(seal);
        while (true)
        {
            await Task.Delay(EncryptEvery, time, stopping);
            try
            {
                await EncryptNextAsync(host, stale, stopping);
            }
            catch (Exception error) when (error is not OutOfMemoryException && !stopping.IsCancellationRequested)
            {
                LogNotEncrypted(error);
            }
        }
    }

    private async Task EncryptNextAsync(NodeHost host, StaleRoutes stale, CancellationToken stopping)
    {
        var routes = await host.WaitForLedRoutesAsync(stale.CleanRevision).WaitAsync(stopping);
        var count = 0;
        foreach (var command in stale.Next(routes))
        {
            var call = await host.CallAsync(GroupId.System, new SystemCall(command)).WaitAsync(stopping);
            count += call.Answer.IsOk ? 1 : 0;
        }

        if (count > 0)
        {
            LogEncrypted(count);
        }

        if (stale.Unreadable.Count > 0 && !_hasReportedLoss)
        {
            _hasReportedLoss = true;
            LogUnreadable(string.Join(", ", stale.Unreadable));
        }
    }

    [LoggerMessage(LogLevel.Warning, "Credentials were not encrypted with the new key. The node tries again.")]
    private partial void LogNotEncrypted(Exception error);

    [LoggerMessage(
        LogLevel.Error,
        "The encryption key is damaged or was replaced, so the jobs of routes with credentials wait. Add the saved key "
        + "to the key file as its first line and restart, or store the credentials again. The first such routes: "
        + "{Routes}")]
    private partial void LogUnreadable(string routes);

    [LoggerMessage(LogLevel.Information, "The credentials of {Count} routes are now encrypted with the first key")]
    private partial void LogEncrypted(int count);
}
