using TimeMachine.Api;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

internal static partial class NodeTls
{
    /// <summary>Loads the certificate of the REST port; null if the port uses plain HTTP.</summary>
    /// <exception cref="BadSettingsException">The certificate or key is invalid, or they do not match.</exception>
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
