using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Api.Access.Tokens;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Access.Tokens;

/// <summary>How a process follows the issuer's keys.</summary>
[Extended]
public sealed class IssuerTests
{
    [Theory]
    [InlineData(true, 200)]
    [InlineData(false, 401)]
    public async Task A_rotation_needs_no_restart(bool keepsOldKey, int statusOfOld)
    {
        await using var host = await SignInHost.StartAsync();
        var old = await host.SignAsync();
        Assert.Equal(200, (await host.SendAsync(old)).Status);

        await host.Issuer.RotateAsync(keepsOldKey);

        Assert.Equal(200, (await host.SendAsync(await host.SignAsync())).Status);
        Assert.Equal(statusOfOld, (await host.SendAsync(old)).Status);
    }

    [Fact]
    public async Task The_keys_are_read_again_without_a_request()
    {
        await using var issuer = await TestIssuer.StartAsync(Repository.Root);
        var clock = new FakeTimeProvider();
        var poll = new Poll();
        using var set = new IssuerSet(SignInHost.OptionsFor(issuer.Url), clock, NullLogger<IssuerWatch>.Instance);
        var watch = Assert.Single(set.All);

        await set.StartAsync(TestContext.Current.CancellationToken);

        for (var first = watch.Document; first is null || watch.Document == first; first ??= watch.Document)
        {
            clock.Advance(TimeSpan.FromMinutes(5));
            await poll.PauseAsync("The keys were not read twice.");
        }
    }

    [Fact]
    public async Task While_the_issuer_is_down_keys_and_tokens_of_known_keys_work()
    {
        await using var host = await SignInHost.StartAsync();
        await host.SendAsync(await host.SignAsync());
        var unseen = await host.SignAsync("""{"sub":"other"}""");

        await host.Issuer.SetDownAsync(isDown: true);
        await host.Issuer.RotateAsync(keepsOld: true);
        var rotated = await host.SignAsync();

        Assert.Equal(503, await StatusOfAsync(host.Api, rotated));
        Assert.Equal(200, await StatusOfAsync(host.Api, unseen));
        Assert.Equal(200, await StatusOfAsync(host.Api, Keys.All));
    }

    [Fact]
    public async Task A_process_starts_without_its_issuer_and_accepts_tokens_when_it_is_back()
    {
        await using var host = await SignInHost.StartAsync();
        var token = await host.SignAsync();
        await host.Issuer.SetDownAsync(isDown: true);

        await using var late = await ApiHost.StartAsync(SignInHost.OptionsFor(host.Issuer.Url + "/"));

        Assert.Equal(503, await StatusOfAsync(late, token));
        Assert.Equal(200, await StatusOfAsync(late, Keys.All));
        await WaitForLogAsync(late, "502 (Bad Gateway)");
        await host.Issuer.SetDownAsync(isDown: false);
        await WaitForLogAsync(late, "were read");
        Assert.Equal(200, await StatusOfAsync(late, token));
    }

    [Fact]
    public async Task An_issuer_with_another_name_is_not_trusted()
    {
        await using var host = await SignInHost.StartAsync(options =>
            options.SignIn.Issuer = options.SignIn.Issuer.Replace("http:", "HTTP:", StringComparison.Ordinal));

        await WaitForLogAsync(host.Api, $"It calls itself '{host.Issuer.Url}'");

        var asInSettings = await host.SignAsync($$"""{"iss":"{{host.Issuer.Url.ToUpperInvariant()}}"}""");
        Assert.Equal(503, await StatusOfAsync(host.Api, asInSettings));
        Assert.Equal(401, await StatusOfAsync(host.Api, await host.SignAsync()));
    }

    [Theory]
    [InlineData(true, "were read")]
    [InlineData(false, "UntrustedRoot")]
    public async Task A_private_certificate_needs_its_authority(bool isNamed, string logged)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        var request = new CertificateRequest("CN=issuer", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        var begin = DateTimeOffset.UnixEpoch;
        using var certificate = request.CreateSelfSigned(begin, begin.AddYears(130));
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, certificate.ExportCertificatePem(), TestContext.Current.CancellationToken);
        var pem = $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";

        await using var host = await SignInHost.StartAsync(
            options => options.SignIn.AuthorityFile = isNamed ? file : "", pem);

        await WaitForLogAsync(host.Api, logged);
        File.Delete(file);
    }

    [Fact]
    public async Task The_console_learns_of_the_issuer_and_may_call_it()
    {
        await using var host = await SignInHost.StartAsync(options =>
        {
            options.SignIn.ClientId = "people";
            options.SignIn.RequestParameters = "resource=urn%3Ajobs&prompt=consent";
        });

        var described = await host.Api.SendAsync("GET", "/sign-in");
        var policy = (await host.Api.SendAsync("GET", "/console/")).Headers["Content-Security-Policy"];

        Assert.Equal(host.Issuer.Url, (string?)described.Json["issuer"]);
        Assert.Equal("""{"resource":"urn:jobs","prompt":"consent"}""", described.Json["parameters"]!.ToJsonString());
        Assert.Contains($"connect-src 'self' {host.Issuer.Url};", policy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tokens_are_refused_by_default()
    {
        await using var host = await SignInHost.StartAsync();

        await using var plain = await ApiHost.StartAsync(Keys.Options());

        Assert.Equal(401, await StatusOfAsync(plain, await host.SignAsync()));
        Assert.Contains("has no Api:SignIn:Issuer", plain.Log.All, StringComparison.Ordinal);
        Assert.Equal("""{"enabled":false}""", (await plain.SendAsync("GET", "/sign-in")).Text);
    }

    private static async Task<int> StatusOfAsync(ApiHost api, string token) =>
        (await api.SendAsync("GET", "/whoami", null, Keys.Header(token))).Status;

    private static async Task WaitForLogAsync(ApiHost api, string text)
    {
        var poll = new Poll();
        while (!api.Log.All.Contains(text, StringComparison.Ordinal))
        {
            await poll.PauseAsync($"The log lacks '{text}'.");
        }
    }
}
