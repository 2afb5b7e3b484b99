using System.Net;

namespace TimeMachine.Client;

/// <summary>The proxy of the system, except for loopback addresses. A proxy cannot reach those, and would see the API
/// key.</summary>
internal sealed class ProxyChoice(Func<IWebProxy> system) : IWebProxy
{
    public ICredentials? Credentials
    {
        get => system().Credentials;
        set => system().Credentials = value;
    }

    public static bool IsAddress(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed)
        && parsed is { Scheme: "http" or "https" or "socks5", PathAndQuery: "/" };

    /// <summary>Returns the proxy at an address, which gets all requests. Without one, returns that of the system.
    /// </summary>
    public static IWebProxy Of(string? url)
    {
        if (string.IsNullOrEmpty(url))
        {
            return new ProxyChoice(static () => HttpClient.DefaultProxy);
        }

        var address = new Uri(url);
        var account = address.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
        return new WebProxy(new Uri($"{address.Scheme}://{address.Authority}"))
        {
            Credentials = account is [""] ? null : new NetworkCredential(account[0], account.ElementAtOrDefault(1)),
        };
    }

    public Uri? GetProxy(Uri destination) => IsLoopback(destination) ? null : system().GetProxy(destination);

    public bool IsBypassed(Uri host) => IsLoopback(host) || system().IsBypassed(host);

    private static bool IsLoopback(Uri url) => url.IsLoopback
        || $".{url.Host.TrimEnd('.')}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
}
