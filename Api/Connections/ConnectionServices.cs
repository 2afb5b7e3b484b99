using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace TimeMachine.Api.Connections;

/// <summary>Limits the connections of all HTTP ports of an application.</summary>
public static class ConnectionServices
{
    /// <summary>Slower clients are disconnected, because they would hold memory and a connection for long.</summary>
    private const int ResponseBytesPerSecondMin = 8 * 1024;

    private static readonly TimeSpan ResponseGrace = TimeSpan.FromSeconds(10);

    /// <summary>Adds the limits to the ports that are configured after this call. The settings must be valid.</summary>
    public static IServiceCollection AddConnectionLimits(this IServiceCollection services, ApiOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(options);
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<DescriptorMeter>();
        services.TryAddSingleton(provider => new ConnectionGate(
            "rest",
            options.ConnectionLimits,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<IMeterFactory>()));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, RequestMarks>());
        services.Configure<SocketTransportOptions>(static sockets =>
        {
            sockets.MaxReadBufferSize = ConnectionMemory.ReadBytesMax;
            sockets.MaxWriteBufferSize = ConnectionMemory.WriteBytesMax;
        });
        services.Configure<KestrelServerOptions>(kestrel =>
        {
            kestrel.Limits.MinResponseDataRate = new MinDataRate(ResponseBytesPerSecondMin, ResponseGrace);
            kestrel.ConfigureEndpointDefaults(port =>
            {
                // With HTTPS, clients could choose HTTP/2, for which these limits are not designed.
                port.Protocols = HttpProtocols.Http1;
                port.ApplicationServices.GetRequiredService<DescriptorMeter>();
                port.UseGate(port.ApplicationServices.GetRequiredService<ConnectionGate>());
                port.UseHeadMeter();
            });
        });
        return services;
    }
}
