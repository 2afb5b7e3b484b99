using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace TimeMachine.Api.Access.Tokens;

/// <summary>Reads an issuer's discovery document and keys from the configured addresses or files.</summary>
internal sealed partial class IssuerSource(SignInOptions options)
{
    private const int TextBytesMax = 1 << 20;
    private static readonly TimeSpan RequestTimeMax = TimeSpan.FromSeconds(5);

    private Uri DocumentUrl => new(options.DocumentUrl.Length > 0
        ? options.DocumentUrl
        : options.Issuer.TrimEnd('/') + "/.well-known/openid-configuration");

    /// <summary>Returns null if the settings need no document.</summary>
    public async Task<string?> ReadDocumentAsync(CancellationToken stop) =>
        options is { NamesKeys: true, DocumentUrl: "" } ? null : await GetAsync(DocumentUrl, ReadToken(), stop);

    public async Task<string> ReadKeysAsync(string? publishedUrl, CancellationToken stop)
    {
        if (options.KeysFile.Length > 0)
        {
            return ReadFile(options.KeysFile);
        }

        if (options.KeysUrl.Length > 0)
        {
            return await GetAsync(new Uri(options.KeysUrl), ReadToken(), stop);
        }

        if (!SignInOptions.IsProtected(publishedUrl))
        {
            throw new InvalidDataException("Its jwks_uri is not an HTTPS address.");
        }

        // The token goes only to a host that the operator has named. HttpClient also drops it at a redirect.
        var url = new Uri(publishedUrl!);
        var isNamed = url.GetLeftPart(UriPartial.Authority) == DocumentUrl.GetLeftPart(UriPartial.Authority);
        return await GetAsync(url, isNamed ? ReadToken() : null, stop);
    }

    private static string ReadFile(string path)
    {
        // A pipe or a device has no length, and reading it might never end.
        var file = new FileInfo(path);
        var target = file.ResolveLinkTarget(returnFinalTarget: true) ?? file;
        return target is FileInfo { Exists: true, Length: 0 or > TextBytesMax }
            ? throw new InvalidDataException($"'{path}' is empty, larger than 1 MiB, or no regular file.")
            : File.ReadAllText(path);
    }

    private string? ReadToken()
    {
        if (options.TokenFile.Length == 0)
        {
            return null;
        }

        var token = TokenLine().Match(ReadFile(options.TokenFile).Trim()).Groups["token"];
        return token.Length is > 0 and <= TokenCheck.CharsMax
            ? token.Value
            : throw new InvalidDataException(
                $"TokenFile '{options.TokenFile}' must contain one token of up to 16 KiB, without quotes.");
    }

    private async Task<string> GetAsync(Uri url, string? token, CancellationToken stop)
    {
        using var http = CreateClient(url);
        http.DefaultRequestHeaders.Authorization = token is null ? null : new("Bearer", token);
        try
        {
            return await http.GetStringAsync(url, stop);
        }
        catch (HttpRequestException error)
        {
            var needsToken = error.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
            var remedy = needsToken && token is null ? " To send a token there, set KeysUrl and TokenFile." : "";
            throw new InvalidDataException($"{url}: {error.GetBaseException().Message}{remedy}");
        }
    }

    /// <summary>Each request gets a new client, so that changes of DNS or of the CA file take effect.</summary>
    private HttpClient CreateClient(Uri url)
    {
        var handler = new SocketsHttpHandler { UseProxy = !url.IsLoopback, ActivityHeadersPropagator = null };
        if (options.AuthorityFile.Length > 0)
        {
            var policy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            policy.CustomTrustStore.ImportFromPemFile(options.AuthorityFile);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        var http = new HttpClient(handler) { Timeout = RequestTimeMax, MaxResponseContentBufferSize = TextBytesMax };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("time-machine-db");
        return http;
    }

    [GeneratedRegex("^(?i:Authorization: *)?(?i:Bearer +)?(?<token>[A-Za-z0-9._~+/=-]+)$")]
    private static partial Regex TokenLine();
}
