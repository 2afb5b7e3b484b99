using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Wraps the application's host, so that the running jobs end before any hosted service begins to stop.
/// </summary>
/// <remarks>A hosted service cannot ensure that. Even in its first step, <c>StoppingAsync</c>, the host calls the later
/// registrations first, or all at once. The other services get a whole <c>ShutdownTimeout</c> after the jobs, because
/// with a canceled token they would drop their own work, such as open requests.</remarks>
internal sealed class JobsFirstHost(IHost host) : IHost, IAsyncDisposable
{
    private readonly RunningJobs _jobs = host.Services.GetRequiredService<RunningJobs>();
    private readonly IHostApplicationLifetime _lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
    private readonly TimeSpan _shutdownTimeout = ReadShutdownTimeout(host.Services);

    /// <summary>A background service whose call is refused under a tool ends the host. The tool still reads its
    /// services, and then ends the process.</summary>
    private readonly bool _isKept = host.Services.GetRequiredService<HostPurpose>().Inspector is not null;

    public IServiceProvider Services => host.Services;

    /// <summary>Each builder of a generic host registers it before the application's services.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var registered = services.LastOrDefault(static one => one.ServiceType == typeof(IHost) && !one.IsKeyedService);
        if (registered?.ImplementationFactory is { } create)
        {
            services[services.IndexOf(registered)] =
                ServiceDescriptor.Singleton<IHost>(provider => new JobsFirstHost((IHost)create(provider)));
        }
    }

    public Task StartAsync(CancellationToken cancellationToken = default)
    {
        host.Services.GetRequiredService<HostPurpose>().IsToRun = true;
        return host.StartAsync(cancellationToken);
    }

    public async Task StopAsync(CancellationToken cancellationToken = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_shutdownTimeout);

        // A handler may watch ApplicationStopping, so it comes first, as it does after a signal.
        _lifetime.StopApplication();

        // The host stops each worker again, and then reports its failure.
        await _jobs.EndAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await host.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    public void Dispose()
    {
        if (!_isKept)
        {
            host.Dispose();
        }
    }

    public ValueTask DisposeAsync()
    {
        if (!_isKept && host is IAsyncDisposable disposable)
        {
            return disposable.DisposeAsync();
        }

        Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary><c>HostOptions</c> is public, but in a package on which the client does not depend. The names are
    /// constants, so that trimming keeps the property.</summary>
    private static TimeSpan ReadShutdownTimeout(IServiceProvider services)
    {
        const string Name = "Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting";
        var service = Type.GetType($"Microsoft.Extensions.Options.IOptions`1[[{Name}]], Microsoft.Extensions.Options");
        return service is not null && services.GetService(service) is IOptions<object> options
            && Type.GetType(Name)?.GetProperty("ShutdownTimeout")?.GetValue(options.Value) is TimeSpan timeout
                ? timeout
                : Timeout.InfiniteTimeSpan;
    }
}
