namespace TimeMachine.Api.Hosting;

/// <summary>Reports a background service that has failed, before the host stops. The host itself reports it only
/// afterwards, and not at all if the service was canceled.</summary>
public static class ServiceFailures
{
    /// <summary>Calls <paramref name="onFailure"/> for each failed service when the host begins to stop.</summary>
    public static void Watch(IServiceProvider services, Action<Exception> onFailure)
    {
        var lifetime = services.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStopping.Register(() =>
        {
            // A started host cancels its services only after this callback. A start that is given up does so before.
            var hasStarted = lifetime.ApplicationStarted.IsCancellationRequested;
            foreach (var service in services.GetServices<IHostedService>().OfType<BackgroundService>())
            {
                if (service.ExecuteTask is { } task && (task.IsFaulted || (task.IsCanceled && hasStarted)))
                {
                    onFailure(new InvalidOperationException(
                        $"The background service {service.GetType().Name} has failed.", task.Exception));
                }
            }
        });
    }
}
