using Orleans.Configuration;
using TimeMachine.Api;
using TimeMachine.Api.Tls;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>TLS on the ports of a node.</summary>
internal static class NodeTls
{
    /// <summary>Wraps every connection of the silo.</summary>
    /// <exception cref="BadSettingsException">A file is no certificate or no key, or they do not belong together.
    /// </exception>
    public static MutualTls Add(IServiceCollection services, TlsSettings settings)
    {
        var files = Load(() => TlsFiles.Load(settings));
        var tls = new MutualTls(files);
        services.AddSingleton(files);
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

    /// <summary>Reads the certificate of the REST port.</summary>
    /// <returns>Null if the port speaks HTTP.</returns>
    /// <exception cref="BadSettingsException">As for <see cref="Add"/>.</exception>
    public static TlsFiles? AddHttps(IServiceCollection services, ApiOptions settings)
    {
        if (!settings.HasCertificate())
        {
            return null;
        }

        var files = Load(() => TlsFiles.Load(settings));
        services.AddSingleton(files);
        return files;
    }

    private static TlsFiles Load(Func<TlsFiles> load)
    {
        try
        {
            return load();
        }
        catch (InvalidDataException found)
        {
            throw new BadSettingsException(found.Message);
        }
    }
}
