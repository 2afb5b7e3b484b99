using Orleans.Configuration;
using TimeMachine.Api.Tls;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

internal static partial class NodeTls
{
    /// <summary>Adds mutual TLS to every connection of the silo.</summary>
    /// <exception cref="BadSettingsException">A certificate or key is invalid, or they do not match.</exception>
    public static MutualTls Add(IServiceCollection services, TlsSettings settings)
    {
        var files = Load(() => TlsFiles.Load(settings));
        var tls = new MutualTls(files);
        Watch(services, files);
        services.AddOptions<SiloConnectionOptions>().Configure<ILoggerFactory>((connections, logs) =>
        {
            var refused = new RefusedLinks(logs.CreateLogger<RefusedLinks>(), TimeProvider.System);
            connections.ConfigureSiloOutboundConnection(
                pipe => pipe.Use(next => link => tls.AsClientAsync(link, next, refused)));
            connections.ConfigureSiloInboundConnection(
                pipe => pipe.Use(next => link => tls.AsServerAsync(link, next, refused)));
            connections.ConfigureGatewayInboundConnection(
                pipe => pipe.Use(next => link => tls.AsGatewayAsync(link, next, refused)));
        });
        return tls;
    }
}
