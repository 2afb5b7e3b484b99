using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates a route's certificates. Errors never quote the text: it may be a private key.</summary>
public static class PemRules
{
    private const string CertificateLabel = "CERTIFICATE";
    private static readonly string Limit =
        string.Create(CultureInfo.InvariantCulture, $"{Limits.PemCharsMax} characters");

    /// <summary>Returns the error if a route's authorities are invalid; null if they are valid or absent.</summary>
    public static ErrorReply? CheckAuthorities(string? pem)
    {
        const string field = "authorities";
        if (string.IsNullOrEmpty(pem))
        {
            return null;
        }

        if (CheckText(field, pem) is { } refusal)
        {
            return refusal;
        }

        var labels = LabelsOf(pem);
        if (labels.Count == 0 || labels.Exists(static label => label != CertificateLabel))
        {
            return InvalidField.Because(field, "must be certificates as PEM, and nothing else");
        }

        return Summaries(pem).Count == labels.Count
            ? null
            : InvalidField.Because(field, "must hold valid certificates only");
    }

    /// <summary>Returns the error if a route's client certificate is invalid; null if it is valid or absent.</summary>
    public static ErrorReply? CheckClient(string? pem)
    {
        const string field = "client_certificate";
        if (string.IsNullOrEmpty(pem))
        {
            return null;
        }

        if (CheckText(field, pem) is { } refusal)
        {
            return refusal;
        }

        var labels = LabelsOf(pem);
        if (!labels.Contains(CertificateLabel)
            || !labels.Exists(static label => label.EndsWith("PRIVATE KEY", StringComparison.Ordinal)))
        {
            return InvalidField.Because(field, "must be a certificate and its private key, both as PEM");
        }

        if (labels.Exists(static label => label.StartsWith("ENCRYPTED", StringComparison.Ordinal)))
        {
            return InvalidField.Because(field, "must have a private key that is not encrypted");
        }

        return IsPair(pem)
            ? null
            : InvalidField.Because(field, "must begin with a valid certificate whose private key is in the text");
    }

    /// <summary>Returns the summaries of the certificates in a PEM text; empty if it cannot be parsed.</summary>
    public static IReadOnlyList<CertificateSummary> Summaries(string pem)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
            return [.. certificates.Select(static certificate => new CertificateSummary(
                certificate.Subject, new DateTimeOffset(certificate.NotAfter).ToUnixTimeMilliseconds()))];
        }
        catch (CryptographicException)
        {
            // The exception is dropped, because its message may quote the text.
            return [];
        }
        finally
        {
            foreach (var certificate in certificates)
            {
                certificate.Dispose();
            }
        }
    }

    /// <summary>Returns the summary of the first certificate in a PEM text; null if it has none.</summary>
    public static CertificateSummary? SummaryOf(string pem) => Summaries(pem) is [var first, ..] ? first : null;

    private static bool IsPair(string pem)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem, pem);
            return certificate.HasPrivateKey;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            // The exception is dropped, because its message may quote the text.
            return false;
        }
    }

    private static ErrorReply? CheckText(string field, string pem) =>
        pem.Length > Limits.PemCharsMax ? InvalidField.Because(field, $"must be at most {Limit} long", Limit)
        : !pem.All(char.IsAscii) ? InvalidField.Because(field, "must be PEM, which is plain ASCII")
        : null;

    private static List<string> LabelsOf(string pem)
    {
        var labels = new List<string>();
        var rest = pem.AsSpan();
        while (PemEncoding.TryFind(rest, out var found))
        {
            labels.Add(rest[found.Label].ToString());
            rest = rest[found.Location.End..];
        }

        return labels;
    }
}
