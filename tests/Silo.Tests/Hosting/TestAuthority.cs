using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using TimeMachine.Api.Tls;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>An authority for certificates of a cluster, in files.</summary>
internal sealed class TestAuthority : IDisposable
{
    private static readonly DateTimeOffset Begin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    public static readonly DateTimeOffset End = new(2120, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-tls-").FullName;
    private readonly X509Certificate2 _authority;

    /// <summary>The intermediates that follow a node's certificate in its file, as cert-manager writes it.</summary>
    private readonly string _chain = "";

    /// <summary>Creates a root, or an intermediate authority of a parent.</summary>
    public TestAuthority(string name, TestAuthority? parent = null, DateTimeOffset? end = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        if (parent is null)
        {
            _authority = request.CreateSelfSigned(Begin, end ?? End);
        }
        else
        {
            using var issued = parent.Sign(request, end ?? End, Encoding.ASCII.GetBytes(name));
            _authority = issued.CopyWithPrivateKey(key);
            _chain = '\n' + issued.ExportCertificatePem() + parent._chain;
        }

        File.WriteAllText(AuthorityFile, _authority.ExportCertificatePem());
    }

    /// <summary>The authority's own certificate.</summary>
    public string AuthorityFile => Path.Combine(_directory, "authority.pem");

    /// <summary>The files of a node that it certifies.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="serial">The number of the certificate.</param>
    /// <param name="usage">The only thing that the certificate is for, as an object identifier; null for everything.
    /// </param>
    public TlsSettings Certify(string node, byte serial, string? usage = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={node}", key, HashAlgorithmName.SHA256);
        if (usage is not null)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false));
        }

        using var certificate = Sign(request, End, [serial]);
        var settings = new TlsSettings
        {
            CertificateFile = Path.Combine(_directory, $"{node}.pem"),
            KeyFile = Path.Combine(_directory, $"{node}.key"),
            AuthorityFile = AuthorityFile,
        };
        File.WriteAllText(settings.CertificateFile, certificate.ExportCertificatePem() + _chain);
        File.WriteAllText(settings.KeyFile, key.ExportPkcs8PrivateKeyPem());
        return settings;
    }

    /// <summary>Returns a second certificate of this root as PEM, with the same name and key.</summary>
    public string Renew()
    {
        using var key = _authority.GetECDsaPrivateKey()!;
        var request = new CertificateRequest(_authority.SubjectName, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var renewed = request.CreateSelfSigned(Begin, End);
        return renewed.ExportCertificatePem();
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private X509Certificate2 Sign(CertificateRequest request, DateTimeOffset end, byte[] serial)
    {
        using var key = _authority.GetECDsaPrivateKey()!;
        return request.Create(_authority.SubjectName, X509SignatureGenerator.CreateForECDsa(key), Begin, end, serial);
    }
}
