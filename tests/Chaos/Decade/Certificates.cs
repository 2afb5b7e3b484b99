using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Chaos.Decade;

/// <summary>The files of mutual TLS that all nodes share, and the steps of docs/security.md that renew them.</summary>
internal sealed class Certificates : IDisposable
{
    /// <summary>An authority is replaced after this many quarters, ten days before its end.</summary>
    public const int AuthorityQuarters = 16;

    private const long NodeLifeMs = 825 * Calendar.DayMs;
    private const string ReloadedLine = "certificate have changed";
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-decade-").FullName;
    private readonly Calendar _calendar;
    private X509Certificate2 _authority;
    private byte _serial;

    public Certificates(Calendar calendar)
    {
        _calendar = calendar;
        _authority = NewAuthority(quarter: 1);
        Trust(_authority);
        Issue();
    }

    public string[] Settings =>
    [
        $"--Tls:CertificateFile={PathOf("node.pem")}",
        $"--Tls:KeyFile={PathOf("node.key")}",
        $"--Tls:AuthorityFile={PathOf("authority.pem")}",
    ];

    public Task RenewAsync(ChaosCluster cluster) => ChangeAsync(cluster, Issue);

    public async Task ReplaceAuthorityAsync(ChaosCluster cluster, int quarter)
    {
        using var old = _authority;
        _authority = NewAuthority(quarter);
        await ChangeAsync(cluster, () => Trust(old, _authority));
        await ChangeAsync(cluster, Issue);
        await ChangeAsync(cluster, () => Trust(_authority));
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static DateTimeOffset TimeOf(long ms) => DateTimeOffset.FromUnixTimeMilliseconds(ms);

    private async Task ChangeAsync(ChaosCluster cluster, Action change)
    {
        var counts = cluster.Nodes.ToDictionary(static node => node, static node => node.CountLines(ReloadedLine));
        change();

        // The nodes look at the files every ten seconds.
        _calendar.Pass(10_000, cluster.Nodes);
        await ChaosCluster.WaitUntilAsync(
            "the nodes to use the new certificates",
            () => Task.FromResult(counts.All(static before => before.Key.CountLines(ReloadedLine) > before.Value)));
    }

    private X509Certificate2 NewAuthority(int quarter)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=authority-{quarter}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var endMs = _calendar.StartOf(quarter + AuthorityQuarters) + (10 * Calendar.DayMs);
        return request.CreateSelfSigned(TimeOf(_calendar.NowMs - Calendar.DayMs), TimeOf(endMs));
    }

    private void Trust(params X509Certificate2[] authorities) => File.WriteAllLines(
        PathOf("authority.pem"), authorities.Select(static authority => authority.ExportCertificatePem()));

    private void Issue()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuerKey = _authority.GetECDsaPrivateKey()!;
        using var certificate = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256).Create(
            _authority.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuerKey),
            TimeOf(_calendar.NowMs - Calendar.DayMs),
            TimeOf(_calendar.NowMs + NodeLifeMs),
            [++_serial]);
        File.WriteAllText(PathOf("node.key"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(PathOf("node.pem"), certificate.ExportCertificatePem());
    }

    private string PathOf(string name) => Path.Combine(_directory, name);
}
