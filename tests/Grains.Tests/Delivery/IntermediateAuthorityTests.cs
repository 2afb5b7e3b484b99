using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>Each certificate in a route's authorities is trusted, also if it is not a root.</summary>
public sealed class IntermediateAuthorityTests : IDisposable
{
    private const string Host = "good.example";
    private readonly TestAuthority _root = new();
    private readonly TestAuthority _intermediate;
    private readonly SenderBench _bench = new();

    public IntermediateAuthorityTests()
    {
        _intermediate = new TestAuthority("intermediate", _root);
        _bench.Names.Answer(Host, "127.0.0.1");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Its_certificates_are_trusted_however_much_of_the_chain_is_sent(int sentCount)
    {
        using var certificate = _intermediate.Issue(Host);
        TestAuthority[] chain = [_intermediate, _root];

        Assert.Equal(AttemptError.None, await SendAsync(_intermediate.Pem, certificate, chain[..sentCount]));
    }

    [Fact]
    public async Task Authorities_below_it_are_trusted()
    {
        using var lower = new TestAuthority("lower", _intermediate);
        using var certificate = lower.Issue(Host);

        Assert.Equal(AttemptError.None, await SendAsync(_intermediate.Pem, certificate, lower));
    }

    [Fact]
    public async Task Other_authorities_of_its_root_are_not_trusted()
    {
        using var sibling = new TestAuthority("sibling", _root);
        using var certificate = sibling.Issue(Host);

        var error = await SendAsync(_intermediate.Pem, certificate, sibling, _intermediate, _root);

        Assert.Equal(AttemptError.CertificateIssuer, error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_authority_of_the_same_name_is_not_trusted(bool isSent)
    {
        using var namesake = new TestAuthority("intermediate", _root);
        using var certificate = namesake.Issue(Host);

        var error = await SendAsync(_intermediate.Pem, certificate, isSent ? namesake : _intermediate);

        Assert.Equal(AttemptError.CertificateIssuer, error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_certificate_that_is_no_authority_cannot_issue_others(bool isListed)
    {
        using var leaf = new TestAuthority("leaf", _intermediate, mayIssue: false);
        using var certificate = leaf.Issue(Host);

        var error = await SendAsync(isListed ? leaf.Pem : _intermediate.Pem, certificate, leaf);

        Assert.Equal(AttemptError.CertificateIssuer, error);
    }

    [Theory]
    [InlineData(Host, -10, 30, AttemptError.CertificateExpired)]
    [InlineData(Host, 10, -5, AttemptError.CertificateExpired)]
    [InlineData("other.example", 10, 30, AttemptError.CertificateName)]
    public async Task Dates_and_names_are_still_checked(string name, int days, int issuerDays, AttemptError expected)
    {
        using var issuer = new TestAuthority("issuer", _root, issuerDays);
        using var certificate = issuer.Issue(name, days);

        Assert.Equal(expected, await SendAsync(issuer.Pem, certificate, issuer));
    }

    [Fact]
    public async Task A_certificate_that_is_only_for_clients_is_refused()
    {
        var usage = new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.2")], critical: false);
        using var certificate = _intermediate.Issue(Host, extension: usage);

        Assert.Equal(AttemptError.CertificateIssuer, await SendAsync(_intermediate.Pem, certificate, _intermediate));
    }

    public void Dispose()
    {
        _bench.Dispose();
        _intermediate.Dispose();
        _root.Dispose();
    }

    private async Task<AttemptError> SendAsync(string trusted, X509Certificate2 own, params TestAuthority[] sent)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(string.Join('\n', sent.Select(static authority => authority.Pem)));
        using var recipient = StreamRecipient.Answering(certificate: own, chain: chain);
        var route = SenderBench.RouteTo($"https://{Host}:{recipient.Port}/") with { Authorities = trusted };
        return (await _bench.SendAsync(route)).Error;
    }
}
