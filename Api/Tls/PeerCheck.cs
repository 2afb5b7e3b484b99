using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Api.Tls;

/// <summary>Checks the certificate of one connection's peer against the cluster's authorities.</summary>
internal sealed class PeerCheck(X509Certificate2Collection authorities, PeerRole role)
{
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    private const string AnyUsage = "2.5.29.37.0";

    /// <summary>Why the peer is refused; null if it is accepted.</summary>
    public string? Problem { get; private set; }

    public bool HasCertificate { get; private set; }

    /// <summary>Trusts only these authorities, and downloads nothing that an unknown certificate links to.</summary>
    public static X509ChainPolicy PolicyOf(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    /// <summary>Decides whether the peer is accepted. The name in the certificate is not compared.</summary>
    public bool IsTaken(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        if (shown is null)
        {
            Problem = role == PeerRole.AnyClient ? null : "the other side shows no certificate";
            return role == PeerRole.AnyClient;
        }

        using var own = new X509Chain { ChainPolicy = PolicyOf(authorities) };
        using var certificate = X509CertificateLoader.LoadCertificate(shown.GetRawCertData());
        if (!own.Build(certificate))
        {
            Problem = "the other side's certificate is not of "
                + $"{TlsSettings.Section}:{nameof(TlsSettings.AuthorityFile)} or not valid now "
                + $"({string.Join(", ", own.ChainStatus.Select(status => status.Status).Distinct())})";
        }
        else if (role == PeerRole.Node && !IsForServers(certificate))
        {
            Problem = "the other side's certificate is for clients only, by its extended key usage";
        }

        HasCertificate = Problem is null;
        return HasCertificate;
    }

    /// <summary>A certificate without an extended key usage is valid for all purposes.</summary>
    private static bool IsForServers(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is not { } usages
        || usages.EnhancedKeyUsages.Cast<Oid>().Any(usage => usage.Value is ServerUsage or AnyUsage);
}
