using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>An authority that issues certificates for a test.</summary>
internal sealed class TestAuthority : IDisposable
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private readonly X509Certificate2 _issuer;
    private byte _serial;

    /// <summary>Creates a root, or an intermediate authority below <paramref name="parent"/>.</summary>
    public TestAuthority(
        string name = "test authority", TestAuthority? parent = null, int daysValid = 30, bool mayIssue = true)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(mayIssue, false, 0, true));
        using var signed = parent?.Sign(request, daysValid);
        _issuer = signed?.CopyWithPrivateKey(key) ?? request.CreateSelfSigned(Now.AddDays(-30), Now.AddDays(daysValid));
    }

    /// <summary>The authority's certificate as PEM.</summary>
    public string Pem => _issuer.ExportCertificatePem();

    /// <summary>Issues a certificate for a host or a client.</summary>
    public X509Certificate2 Issue(string name, int daysValid = 10, X509Extension? extension = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        if (extension is not null)
        {
            request.CertificateExtensions.Add(extension);
        }

        using var leaf = Sign(request, daysValid);
        using var withKey = leaf.CopyWithPrivateKey(key);
        return X509CertificateLoader.LoadPkcs12(
            withKey.Export(X509ContentType.Pfx), null, X509KeyStorageFlags.Exportable);
    }

    /// <summary>Issues a certificate, and returns it with its key as PEM.</summary>
    public string IssuePem(string name, int daysValid = 10)
    {
        using var certificate = Issue(name, daysValid);
        using var key = certificate.GetECDsaPrivateKey()!;
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
    }

    public void Dispose() => _issuer.Dispose();

    private X509Certificate2 Sign(CertificateRequest request, int daysValid)
    {
        using var key = _issuer.GetECDsaPrivateKey()!;
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        return request.Create(_issuer.SubjectName, signer, Now.AddDays(-20), Now.AddDays(daysValid), [1, ++_serial]);
    }
}
