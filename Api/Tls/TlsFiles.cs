using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Api.Tls;

/// <summary>A certificate, its key and the trusted authorities, from files that may change at run time.</summary>
/// <remarks>A connection keeps the certificate that it started with.</remarks>
public sealed class TlsFiles
{
    private const string Begin = "-----BEGIN CERTIFICATE-----";

    /// <summary>A restart must be over before the certificate expires.</summary>
    private static readonly TimeSpan RefusalNotice = TimeSpan.FromHours(1);
    private static readonly TimeSpan WarningNotice = TimeSpan.FromDays(14);
    private readonly string _section;
    private readonly IReadOnlyList<(string Key, string Path)> _files;
    private string[] _texts;

    private TlsFiles(string name, string section, IReadOnlyList<(string Key, string Path)> files)
    {
        (Name, _section, _files) = (name, section, files);
        _texts = Read();
        Current = Parse(_texts);
    }

    /// <summary>The purpose of the certificate, as shown in metrics and logs.</summary>
    public string Name { get; }

    /// <summary>The last valid content of the files.</summary>
    public TlsIdentity Current { get; private set; }

    /// <summary>Whether the last <see cref="Refresh"/> has failed. The process could not start with these files.
    /// </summary>
    public bool AreBad { get; private set; }

    /// <summary>Reads the three files for Orleans connections.</summary>
    /// <exception cref="InvalidDataException">A certificate or key is missing, or they do not match. The message names
    /// the setting.</exception>
    public static TlsFiles Load(TlsSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return new TlsFiles(
            "cluster",
            TlsSettings.Section,
            [
                (nameof(TlsSettings.CertificateFile), settings.CertificateFile),
                (nameof(TlsSettings.KeyFile), settings.KeyFile),
                (nameof(TlsSettings.AuthorityFile), settings.AuthorityFile),
            ]);
    }

    /// <summary>Reads the two files for HTTPS.</summary>
    /// <exception cref="InvalidDataException">As for <see cref="Load(TlsSettings)"/>.</exception>
    public static TlsFiles Load(ApiOptions settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return new TlsFiles(
            "rest",
            ApiOptions.Section,
            [
                (nameof(ApiOptions.CertificateFile), settings.CertificateFile),
                (nameof(ApiOptions.KeyFile), settings.KeyFile),
            ]);
    }

    /// <summary>Reloads the files, and returns whether <see cref="Current"/> has changed.</summary>
    /// <exception cref="InvalidDataException">The files are invalid, and <see cref="Current"/> is kept.</exception>
    public bool Refresh()
    {
        try
        {
            var hasChanged = Reload();
            AreBad = false;
            return hasChanged;
        }
        catch (InvalidDataException)
        {
            AreBad = true;
            throw;
        }
    }

    /// <summary>Says why nodes refuse the certificate, now or within an hour; null if they accept it.</summary>
    public string? FindRefusal(DateTimeOffset now)
    {
        var identity = Current;
        if (identity.Chain.IsForeign)
        {
            return $"the {Name} certificate is not from an authority in Tls:AuthorityFile. Add its authority there, "
                + "or its intermediates to Tls:CertificateFile";
        }

        return identity.Authorities.Count == 0 ? null : identity.Chain.FindProblem(Name, now, RefusalNotice);
    }

    /// <summary>Says which part of the chain is not valid, or expires within 14 days; null for none.</summary>
    public string? FindWarning(DateTimeOffset now) => Current.Chain.FindProblem(Name, now, WarningNotice);

    private bool Reload()
    {
        var texts = Read();
        if (texts.SequenceEqual(_texts))
        {
            return false;
        }

        Current = Parse(texts);
        _texts = texts;
        return true;
    }

    private string[] Read() => [.. _files.Select(file => Try(file.Key, () => File.ReadAllText(file.Path)))];

    private TlsIdentity Parse(string[] texts)
    {
        var own = Try($"{_files[0].Key} or {_files[1].Key}", () => PemIdentity.Load(texts[0], texts[1]));
        var authorities = texts.Length > 2 ? Try(_files[2].Key, () => AuthoritiesIn(texts[2])) : [];
        return new TlsIdentity(own, authorities);
    }

    private static X509Certificate2Collection AuthoritiesIn(string text)
    {
        X509Certificate2Collection found = [];
        found.ImportFromPem(text);

        // The import skips a certificate that does not begin on a new line.
        return found.Count > 0 && found.Count == text.Split(Begin).Length - 1
            ? found
            : throw new CryptographicException("Each certificate must be PEM and begin on a new line.");
    }

    private T Try<T>(string keys, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is CryptographicException or IOException or UnauthorizedAccessException
            or ArgumentException)
        {
            throw new InvalidDataException($"{_section}:{keys} cannot be used: {error.Message}", error);
        }
    }
}
