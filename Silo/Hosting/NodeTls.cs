using Orleans.Configuration;
using TimeMachine.Api;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

internal static class NodeTls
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

    /// <summary>Loads the certificate of the REST port; null if the port uses plain HTTP.</summary>
    /// <exception cref="BadSettingsException">As for <see cref="Add"/>.</exception>
    public static TlsFiles? AddHttps(IServiceCollection services, ApiOptions settings)
    {
        if (!settings.HasCertificate())
        {
            return null;
        }

        var files = Load(() => TlsFiles.Load(settings));
        Watch(services, files);
        return files;
    }

    private static void Watch(IServiceCollection services, TlsFiles files)
    {
        services.AddSingleton(files);
        services.AddSingleton<CertificateCheck>(provider =>
        {
            var time = provider.GetRequiredService<TimeProvider>();
            return () => StateOf(files, time.GetUtcNow());
        });
    }

    private static CertificateState StateOf(TlsFiles files, DateTimeOffset now)
    {
        var badFiles = files.AreBad
            ? $"the files of the {files.Name} certificate cannot be used. The node's log says why. Correct them"
            : null;
        return new CertificateState(files.FindRefusal(now), badFiles, files.FindWarning(now));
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
