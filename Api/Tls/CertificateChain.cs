using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Api.Tls;

/// <summary>The certificates that must all be valid for a peer to accept a process: its own, its intermediates, and
/// the listed authority that has issued them. Other listed authorities may expire.</summary>
internal sealed class CertificateChain
{
    private const string ReplaceFiles = "Replace its files; no restart is needed";

    private const string ReplaceAuthority =
        "Replace the authority in Tls:AuthorityFile on all nodes, as docs/security.md describes; no restart is needed";

    private readonly List<ChainPart> _parts;

    public CertificateChain(SslStreamCertificateContext own, X509Certificate2Collection authorities)
    {
        var authority = FindAuthority(own, authorities);
        IsForeign = authorities.Count > 0 && authority is null;
        _parts =
        [
            ChainPart.Of(own.TargetCertificate, prefix: "", ReplaceFiles),
            .. own.IntermediateCertificates.Select(
                static intermediate => ChainPart.Of(intermediate, "an intermediate of ", ReplaceFiles)),
        ];
        if (authority is not null)
        {
            _parts.Add(PartOf(authority, authorities));
        }

        FirstToEnd = _parts.MinBy(static part => part.End)!;
    }

    /// <summary>Whether authorities are listed, but none of them has issued the certificate.</summary>
    public bool IsForeign { get; }

    public ChainPart FirstToEnd { get; }

    /// <inheritdoc cref="ChainPart.FindProblem"/>
    public string? FindProblem(string name, DateTimeOffset now, TimeSpan noticeMax) => _parts
        .OrderBy(static part => part.End)
        .Select(part => part.FindProblem(name, now, noticeMax))
        .FirstOrDefault(static problem => problem is not null);

    /// <summary>An authority can be renewed with its old key. Either of its certificates then serves.</summary>
    private static ChainPart PartOf(X509Certificate2 authority, X509Certificate2Collection listed)
    {
        var versions = listed
            .Where(other => other.Subject == authority.Subject
                && other.GetPublicKeyString() == authority.GetPublicKeyString())
            .Select(static version => ChainPart.Of(version, "the authority of ", ReplaceAuthority))
            .ToList();
        return versions.MaxBy(static part => part.End)! with { Begin = versions.Min(static part => part.Begin) };
    }

    private static X509Certificate2? FindAuthority(
        SslStreamCertificateContext own, X509Certificate2Collection authorities)
    {
        if (authorities.Count == 0)
        {
            return null;
        }

        // The chain is built even if it is not valid now.
        using var chain = new X509Chain { ChainPolicy = PeerCheck.PolicyOf(authorities) };
        chain.ChainPolicy.ExtraStore.AddRange(own.IntermediateCertificates.ToArray());
        chain.Build(own.TargetCertificate);
        return (
            from element in chain.ChainElements
            from listed in authorities
            where listed.RawData.SequenceEqual(element.Certificate.RawData)
            select listed).FirstOrDefault();
    }
}
