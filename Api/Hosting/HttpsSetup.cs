using Microsoft.AspNetCore.Server.Kestrel.Https;
using TimeMachine.Api.Tls;

namespace TimeMachine.Api.Hosting;

/// <summary>HTTPS with a certificate that may change while the process runs.</summary>
public static class HttpsSetup
{
    /// <summary>Uses the current certificate of the files for each new connection.</summary>
    public static void UseFiles(this HttpsConnectionAdapterOptions https, TlsFiles files)
    {
        ArgumentNullException.ThrowIfNull(https);
        ArgumentNullException.ThrowIfNull(files);
        https.ServerCertificate = files.Current.Own.TargetCertificate;
        https.OnAuthenticate = (_, connection) => connection.ServerCertificateContext = files.Current.Own;
    }
}
