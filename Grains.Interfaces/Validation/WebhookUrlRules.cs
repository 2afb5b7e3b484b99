using System.Globalization;
using System.Text;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the syntax of a route's URL. The nodes also check whether webhooks may reach it.</summary>
public static class WebhookUrlRules
{
    private const string Field = "webhook_url";
    private const string OtherOrigin = "has another scheme, host or port, which must not get the stored";
    private const int PortMax = 65_535;

    private static readonly string Limit =
        string.Create(CultureInfo.InvariantCulture, $"{Limits.WebhookUrlBytesMax} bytes");

    /// <summary>Returns the error if a URL is invalid; otherwise null. The error never quotes the URL.</summary>
    /// <param name="url">The URL as the client wrote it.</param>
    /// <param name="target">The URL to send to, with its host in ASCII; null if the URL is invalid.</param>
    public static ErrorReply? Check(string? url, out Uri? target)
    {
        target = null;
        if (string.IsNullOrEmpty(url))
        {
            return Refuse("is required");
        }

        if (Encoding.UTF8.GetByteCount(url) > Limits.WebhookUrlBytesMax)
        {
            return InvalidField.Because(Field, $"must be at most {Limit} long", Limit);
        }

        if (!NameRules.IsWellFormed(url))
        {
            return Refuse("must be valid Unicode, without half a surrogate pair");
        }

        if (url.Any(character => character <= ' ' || character == '\\' || char.IsControl(character)))
        {
            return Refuse("must not hold white space, control characters or backslashes");
        }

        if (!Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            || (parsed.Scheme != Uri.UriSchemeHttp && parsed.Scheme != Uri.UriSchemeHttps))
        {
            return Refuse("must be an absolute http or https address");
        }

        return parsed.UserInfo.Length > 0 || parsed.Fragment.Length > 0
            ? Refuse("must have no user, password or fragment")
            : CheckHost(parsed, out target);
    }

    /// <summary>Returns the error if stored credentials would follow a route to another scheme, host or port;
    /// otherwise null.</summary>
    /// <param name="storedUrl">The route's present URL.</param>
    /// <param name="url">Its new URL.</param>
    /// <param name="keptFields">The fields with credentials that the change keeps.</param>
    public static ErrorReply? CheckMove(string storedUrl, string url, IReadOnlyList<string> keptFields) =>
        keptFields is [] || OriginOf(storedUrl) == OriginOf(url)
            ? null
            : Refuse($"{OtherOrigin} {string.Join(" and ", keptFields)}. "
                + "In the same request, give each value again, or remove it with an empty list or text");

    /// <summary>Returns whether an error's message is one of <see cref="CheckMove"/>.</summary>
    public static bool IsOfMove(string? message) => message?.Contains(OtherOrigin, StringComparison.Ordinal) == true;

    private static (string Scheme, string Host, int Port)? OriginOf(string url) =>
        Check(url, out var parsed) is null ? (parsed!.Scheme, parsed.IdnHost.TrimEnd('.'), parsed.Port) : null;

    private static ErrorReply? CheckHost(Uri parsed, out Uri? target)
    {
        target = null;
        if (HasOtherNumbers(parsed.Host))
        {
            return Refuse("must name its host with plain digits");
        }

        try
        {
            // Only IdnHost converts the dots of other scripts to ASCII dots.
            var host = parsed.IdnHost;
            var kind = Uri.CheckHostName(host.TrimEnd('.'));
            if (kind is not (UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6)
                || !Ascii.IsValid(host) || parsed.Port is < 1 or > PortMax)
            {
                return Refuse("must name a host and a port from 1 to 65535");
            }

            target = new UriBuilder(parsed) { Host = host }.Uri;
            return null;
        }
        catch (UriFormatException)
        {
            return Refuse("must name a host that can be written in plain letters");
        }
    }

    /// <summary>Non-ASCII digits (full-width, circled) may turn into an IP address during name resolution.</summary>
    private static bool HasOtherNumbers(string host)
    {
        foreach (var character in host)
        {
            var isFullWidth = character is >= '\uff00' and <= '\uffef';
            if (isFullWidth || (char.IsNumber(character) && !char.IsAsciiDigit(character)))
            {
                return true;
            }
        }

        return false;
    }

    private static ErrorReply Refuse(string reason) => InvalidField.Because(Field, reason);
}
