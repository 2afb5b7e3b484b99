using System.Collections.Frozen;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Net.Http.Headers;

namespace TimeMachine.Api.Http;

/// <summary>A built file of Api/Console. The package TimeMachine.AspNetCore compiles this class too.</summary>
internal sealed class ConsoleFile
{
    public const string PageName = "index.html";

    private static readonly Lazy<FrozenDictionary<string, ConsoleFile>> Files = new(() => new[]
    {
        Load(PageName, "text/html"), Load("console.js", "text/javascript"), Load("console.css", "text/css"),
        Load("icon.svg", "image/svg+xml"),
    }.ToFrozenDictionary(StringComparer.Ordinal));

    private readonly string _mediaType;
    private readonly byte[] _bytes;
    private readonly byte[] _gzipped;
    private readonly string _etag;

    private ConsoleFile(string mediaType, byte[] bytes)
    {
        _mediaType = mediaType;
        _bytes = bytes;
        _gzipped = Compress(bytes);
        _etag = $"W/\"{Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 8)}\"";
    }

    public static ConsoleFile? Find(string name) => Files.Value.GetValueOrDefault(name);

    /// <summary>Returns a copy in which each occurrence of a text is replaced.</summary>
    public ConsoleFile Replace(string text, string replacement)
    {
        var changed = Encoding.UTF8.GetString(_bytes).Replace(text, replacement, StringComparison.Ordinal);
        return new ConsoleFile(_mediaType, Encoding.UTF8.GetBytes(changed));
    }

    /// <param name="http">The request, and its response.</param>
    /// <param name="issuerAddresses">The addresses that the page may call besides its own origin.</param>
    public Task WriteAsync(HttpContext http, IEnumerable<string> issuerAddresses)
    {
        var (request, response) = (http.Request, http.Response);
        var headers = response.Headers;
        headers.ContentSecurityPolicy = PolicyOf(issuerAddresses);
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-cache";
        headers.Vary = HeaderNames.AcceptEncoding;
        headers.ETag = _etag;
        if (request.Headers.IfNoneMatch == _etag)
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }

        var takesGzip = request.GetTypedHeaders().AcceptEncoding
            .Any(coding => coding.Value.Equals("gzip", StringComparison.OrdinalIgnoreCase) && coding.Quality != 0);
        var body = takesGzip ? _gzipped : _bytes;
        headers.ContentEncoding = takesGzip ? "gzip" : null;
        response.ContentType = _mediaType + "; charset=utf-8";
        response.ContentLength = body.Length;
        return HttpMethods.IsHead(request.Method) ? Task.CompletedTask : response.BodyWriter.WriteAsync(body).AsTask();
    }

    /// <summary>The page acts with a user's rights, and shows texts that clients have chosen.</summary>
    private static string PolicyOf(IEnumerable<string> issuerAddresses)
    {
        var origins = issuerAddresses.Select(static address => new Uri(address))
            .Select(static uri => $" {uri.Scheme}://{uri.IdnHost}:{uri.Port}").Distinct();
        return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + $"connect-src 'self'{string.Concat(origins)}; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";
    }

    private static KeyValuePair<string, ConsoleFile> Load(string name, string mediaType)
    {
        using var resource = typeof(ConsoleFile).Assembly.GetManifestResourceStream("console/" + name)!;
        var bytes = new byte[resource.Length];
        resource.ReadExactly(bytes);
        return new(name, new ConsoleFile(mediaType, bytes));
    }

    private static byte[] Compress(byte[] bytes)
    {
        using var gzipped = new MemoryStream();
        using (var gzip = new GZipStream(gzipped, CompressionLevel.Optimal))
        {
            gzip.Write(bytes);
        }

        return gzipped.ToArray();
    }
}
