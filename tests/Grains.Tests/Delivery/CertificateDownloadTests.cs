using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>A recipient chooses what its certificate says, addresses to download from included.</summary>
public sealed class CertificateDownloadTests : IDisposable
{
    private static readonly DateTimeOffset NotBefore = TimeProvider.System.GetUtcNow().AddDays(-1);
    private static readonly DateTimeOffset NotAfter = TimeProvider.System.GetUtcNow().AddDays(1);
    private readonly TcpListener _recipient = new(IPAddress.Loopback, 0);
    private readonly TcpListener _named = new(IPAddress.Loopback, 0);

    [Fact]
    public async Task A_recipients_certificate_makes_the_sender_request_nothing()
    {
        _recipient.Start();
        _named.Start();
        using var certificate = LeafThatNames($"http://127.0.0.1:{PortOf(_named)}/issuer.crt");
        var served = ServeAsync(certificate);
        var options = new WebhookOptions { AllowLoopback = true, ConnectTimeoutMs = 60_000 };
        using var targets = new WebhookTargets(options, new(), new StubNames(), TimeProvider.System);
        using var sender = new WebhookSender(
            options, targets, new RouteSeal([new byte[32]]), TimeProvider.System, NullLogger<WebhookSender>.Instance);
        var link = new OpenLink();

        sender.Send(AttemptTo($"https://127.0.0.1:{PortOf(_recipient)}/"), link);

        var result = await link.Ended;
        await served;
        Assert.True(result.WroteNothing);
        Assert.False(_named.Pending());
    }

    public void Dispose()
    {
        _recipient.Dispose();
        _named.Dispose();
    }

    private async Task ServeAsync(X509Certificate2 certificate)
    {
        using var connection = await _recipient.AcceptTcpClientAsync();
        using var stream = new SslStream(connection.GetStream());
        try
        {
            await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
            });
        }
        catch (Exception error) when (error is IOException or System.Security.Authentication.AuthenticationException)
        {
            // The sender does not know the issuer, and ends the handshake.
            Assert.False(stream.IsAuthenticated);
        }
    }

    private static int PortOf(TcpListener listener) => ((IPEndPoint)listener.LocalEndpoint).Port;

    /// <summary>A certificate whose issuer is not sent with it, and that says where to download both the issuer and the
    /// state of its revocation.</summary>
    private static X509Certificate2 LeafThatNames(string url)
    {
        using var issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var issuerRequest = new CertificateRequest("CN=issuer", issuerKey, HashAlgorithmName.SHA256);
        issuerRequest.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var issuer = issuerRequest.CreateSelfSigned(NotBefore, NotAfter);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=recipient", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([url], [url]));
        request.CertificateExtensions.Add(CertificateRevocationListBuilder.BuildCrlDistributionPointExtension([url]));
        using var leaf = request.Create(issuer, NotBefore, NotAfter, [1, 2, 3, 4]);
        using var withKey = leaf.CopyWithPrivateKey(key);
        return X509CertificateLoader.LoadPkcs12(withKey.Export(X509ContentType.Pfx), null);
    }

    private static SendRequest AttemptTo(string url) => new(
        new GroupId(1),
        new CommandNumber(2),
        JobKey.Of("shop", "orders", "1"),
        new CommandNumber(1),
        1,
        DeliveryMode.AtLeastOnce,
        new Route { Key = RouteKey.Of("shop", "hook"), WebhookUrl = url, TimeoutMs = 60_000 },
        new UnixMs(1_800_000_000_000),
        new UnixMs(1_800_000_000_000),
        new JobContent { Meta = "{}"u8.ToArray() },
        Salt: 0);
}
