using System.Text;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Extracts path and query from a URL exactly as they are written, because recipients may sign them byte by
/// byte. Encodes only characters that a request line cannot contain.</summary>
internal static class RequestPath
{
    private const string SchemeEnd = "://";

    /// <summary>Returns the request target, for example <c>/hook?a=%41</c>. The URL must be valid by
    /// <see cref="Interfaces.Validation.WebhookUrlRules"/>.</summary>
    public static string Of(string url)
    {
        var host = url.IndexOf(SchemeEnd, StringComparison.Ordinal) + SchemeEnd.Length;
        var path = url.AsSpan(host).IndexOfAny('/', '?', '#');
        var written = path < 0 ? "" : url[(host + path)..];
        var fragment = written.IndexOf('#', StringComparison.Ordinal);
        var target = Encode(fragment < 0 ? written : written[..fragment]);
        return target.StartsWith('/') ? target : "/" + target;
    }

    private static string Encode(string text)
    {
        if (Ascii.IsValid(text) && !text.Contains(' ', StringComparison.Ordinal))
        {
            return text;
        }

        var encoded = new StringBuilder();
        foreach (var value in Encoding.UTF8.GetBytes(text))
        {
            _ = value is > (byte)' ' and < 0x7f
                ? encoded.Append((char)value)
                : encoded.Append('%').Append($"{value:X2}");
        }

        return encoded.ToString();
    }
}
