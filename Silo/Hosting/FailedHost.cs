namespace TimeMachine.Silo.Hosting;

/// <summary>Stops the parts of a host that started before its start failed. The next try needs their ports.</summary>
internal static partial class FailedHost
{
    private static readonly TimeSpan CloseMax = TimeSpan.FromSeconds(5);

    public static async Task StopAsync(WebApplication app, ILogger log)
    {
        if (!await TryAsync(() => app.StopAsync(CancellationToken.None), log))
        {
            await TryAsync(() => ClosePortsAsync(app.Services), log);
        }
    }

    /// <summary>Orleans refuses to stop a silo that has not joined, and leaves its ports open. Stopping all of its
    /// stages would take a minute, because one of them waits for the SQL database.</summary>
    private static async Task ClosePortsAsync(IServiceProvider services)
    {
        using var limit = new CancellationTokenSource(CloseMax);
        var listeners = services.GetServices<ILifecycleParticipant<ISiloLifecycle>>()
            .OfType<ILifecycleObserver>()
            .Where(static part => part.GetType().Name is "SiloConnectionListener" or "GatewayConnectionListener");
        await Task.WhenAll(listeners.Select(listener => listener.OnStop(limit.Token))).WaitAsync(limit.Token);
    }

    private static async Task<bool> TryAsync(Func<Task> stop, ILogger log)
    {
        try
        {
            await stop();
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNotStopped(log, error.GetBaseException().Message);
            return false;
        }
    }

    [LoggerMessage(9, LogLevel.Warning, "The node did not stop cleanly after its failed start: {Reason}")]
    private static partial void LogNotStopped(ILogger log, string reason);
}
