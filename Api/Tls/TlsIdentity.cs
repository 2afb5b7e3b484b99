using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Api.Tls;

/// <summary>The certificate that a process presents, and the authorities that it trusts.</summary>
/// <param name="Own">The certificate with its private key and intermediates.</param>
/// <param name="Authorities">The trusted authorities; empty if peers need no certificate.</param>
public sealed record TlsIdentity(SslStreamCertificateContext Own, X509Certificate2Collection Authorities)
{
    /// <summary>When the first part of the chain expires: the certificate, an intermediate or its authority.</summary>
    public DateTimeOffset ExpiresAt => Chain.FirstToEnd.End;

    internal CertificateChain Chain { get; } = new(Own, Authorities);
}
