using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace TimeMachine.AspNetCore;

/// <summary>Builds the request for a node from that of a browser. It copies the query, the body, the preconditions and
/// the idempotency key. So the application's cookies and other headers cannot reach a node.</summary>
internal static class ConsoleRequest
{
    /// <summary>The limit of a node for each allowed operation. A larger body is refused with status 413.</summary>
    private const int BodyBytesMax = 512 * 1024;

    /// <summary>This extends the default timeout to one minute. The console waits a little longer.</summary>
    private static readonly TimeSpan SlowExtraTime = TimeSpan.FromSeconds(50);

    /// <summary>Returns either the request, or the reason why there is none.</summary>
    public static async Task<(RestRequest? Request, ConsoleReply? Refusal)> ReadAsync(
        HttpRequest http, ConsoleOperation operation, string[] names)
    {
        if (OptionsOf(http.Headers) is not { } options)
        {
            return (null, ConsoleReply.Invalid(
                "If-Match must be one version, If-None-Match must be *, and Idempotency-Key must be ASCII."));
        }

        var body = HttpMethods.IsGet(http.Method) ? [] : await ReadBodyAsync(http).ConfigureAwait(false);
        if (body is null)
        {
            return (null, ConsoleReply.Refusal(
                StatusCodes.Status413PayloadTooLarge, "E028", $"The body has more than {BodyBytesMax} bytes."));
        }

        if (!Utf8.IsValid(body))
        {
            return (null, ConsoleReply.Invalid("The body is not UTF-8."));
        }

        var json = body.Length == 0 ? null : Encoding.UTF8.GetString(body);
        var request = new RestRequest(HttpMethod.Parse(operation.Method), RestPath.Of(names) + http.QueryString, json)
        {
            Options = options,
            ExtraTime = operation.IsSlow ? SlowExtraTime : TimeSpan.Zero,
            IsRepeatable = operation.IsRepeatable,
            TriesEachNodeOnce = true,
            KeepsDate = true,
        };
        return (request, null);
    }

    /// <summary>Returns null if a header cannot be passed on. Without it, the change would be unconditional.</summary>
    private static ChangeOptions? OptionsOf(IHeaderDictionary headers)
    {
        var version = VersionOf(headers.IfMatch.ToString());
        var key = (string?)headers["Idempotency-Key"];
        var isAbsent = headers.IfNoneMatch == "*";
        var isValid = (version is not null || headers.IfMatch.Count == 0)
            && (isAbsent || headers.IfNoneMatch.Count == 0)
            && !key.AsSpan().ContainsAnyExceptInRange(' ', '~');
        return isValid ? new ChangeOptions { IfVersion = version, IfAbsent = isAbsent, IdempotencyKey = key } : null;
    }

    private static long? VersionOf(string tag) => tag is ['"', .. var digits, '"']
        && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var version) ? version : null;

    /// <summary>Returns null if the body is too large.</summary>
    private static async Task<byte[]?> ReadBodyAsync(HttpRequest http)
    {
        var reader = http.BodyReader;
        var read = await reader.ReadAtLeastAsync(BodyBytesMax + 1, http.HttpContext.RequestAborted)
            .ConfigureAwait(false);
        var body = read.Buffer.Length > BodyBytesMax ? null : read.Buffer.ToArray();
        reader.AdvanceTo(read.Buffer.End);
        return body;
    }
}
