using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Api.Tls;

/// <summary>One certificate of a chain, and the time in which it is valid.</summary>
/// <param name="Prefix">The words before "the cluster certificate" that name it.</param>
/// <param name="Begin">The start of its validity.</param>
/// <param name="End">The end of its validity.</param>
/// <param name="Remedy">The sentence that says how to replace it, without a full stop.</param>
internal sealed record ChainPart(string Prefix, DateTimeOffset Begin, DateTimeOffset End, string Remedy)
{
    /// <summary>Issuers usually renew a certificate while a third or a fifth of its life is left.</summary>
    private const int LastPartOfLife = 6;

    public static ChainPart Of(X509Certificate2 certificate, string prefix, string remedy) =>
        new(prefix, certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime(), remedy);

    /// <summary>Describes the problem if the part is not valid, or ends within <paramref name="noticeMax"/>. A
    /// short-lived part gets less notice.</summary>
    public string? FindProblem(string name, DateTimeOffset now, TimeSpan noticeMax)
    {
        var subject = $"{Prefix}the {name} certificate";
        if (now < Begin)
        {
            return $"{subject} is not valid before {TextOf(Begin)}. Check the node's clock";
        }

        if (now > End)
        {
            return $"{subject} expired on {TextOf(End)}, unless the node's clock is wrong. {Remedy}";
        }

        var isNear = End - now < noticeMax && End - now < (End - Begin) / LastPartOfLife;
        return isNear ? $"{subject} expires on {TextOf(End)}. {Remedy}" : null;
    }

    private static string TextOf(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd 'at' HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
