using System.Net;
using System.Net.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using TimeMachine.Api;
using TimeMachine.Api.Hosting;
using TimeMachine.Api.Tls;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>The REST interface with HTTPS.</summary>
public sealed class HttpsTests : IDisposable
{
    private readonly TestAuthority _authority = new("cluster");
    private string _shown = "";

    public void Dispose() => _authority.Dispose();

    [Fact]
    public async Task A_node_with_a_certificate_serves_REST_by_HTTPS_alone()
    {
        using var place = new NodePlace();
        var files = _authority.Certify("node", 1);
        await using var node = new RunningNode(
            place,
            $"--Api:CertificateFile={files.CertificateFile}",
            $"--Api:KeyFile={files.KeyFile}");
        var secure = new Uri(place.Url.Replace("http:", "https:", StringComparison.Ordinal));
        using var handler = Handler();
        using var probe = new NodeProbe(secure.ToString(), handler);

        await probe.WaitForAsync("/readyz", static () => false);
        var (status, cluster) = await probe.GetAsync("/cluster");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains(secure.GetLeftPart(UriPartial.Authority), cluster, StringComparison.Ordinal);
        Assert.Equal("CN=node", _shown);
        Assert.Contains("did not respond", (await node.Probe.GetAsync("/readyz")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_connections_get_the_new_certificate()
    {
        var settings = _authority.Certify("before", 1);
        var files = TlsFiles.Load(
            new ApiOptions { CertificateFile = settings.CertificateFile, KeyFile = settings.KeyFile });
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, 0, port => port.UseHttps(https => https.UseFiles(files))));
        await using var app = builder.Build();
        app.Run(http => http.Response.WriteAsync("here"));
        await app.StartAsync(TestContext.Current.CancellationToken);
        var address = new Uri(app.Urls.Single());

        await AskAsync(address);
        var before = _shown;
        var renewed = _authority.Certify("after", 2);
        File.Copy(renewed.CertificateFile, settings.CertificateFile, overwrite: true);
        File.Copy(renewed.KeyFile, settings.KeyFile, overwrite: true);
        files.Refresh();
        await AskAsync(address);

        Assert.Equal(("CN=before", "CN=after"), (before, _shown));
    }

    [Theory]
    [InlineData("http://10.0.0.1:8001", true)]
    [InlineData("http://*:8001", true)]
    [InlineData("https://10.0.0.1:8001", false)]
    [InlineData("http://127.0.0.1:8001", false)]
    public void HTTP_that_other_machines_reach_is_warned_of(string address, bool isWarned)
    {
        var log = new LoggedLines();

        PlainHttp.WarnIfOpen(log, new ApiOptions(), [address]);

        Assert.Equal(
            isWarned, log.Lines.Any(line => line.Contains($"{address} without TLS", StringComparison.Ordinal)));
    }

    private async Task AskAsync(Uri address)
    {
        using var client = new HttpClient(Handler());
        Assert.Equal("here", await client.GetStringAsync(address, TestContext.Current.CancellationToken));
    }

    private SocketsHttpHandler Handler() => new()
    {
        SslOptions = new SslClientAuthenticationOptions
        {
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                _shown = certificate!.Subject;
                return certificate.Issuer == "CN=cluster";
            },
        },
    };
}
