using System.Net;
using ForwardedHeaders = Microsoft.AspNetCore.HttpOverrides.ForwardedHeaders;

namespace TimeMachine.Api.Access;

/// <summary>Trusts X-Forwarded-For only from configured proxies, because nginx by default passes on the header that its
/// client sent.</summary>
internal sealed class ProxyTrust(ApiOptions options) : IStartupFilter
{
    /// <summary>Returns the address of the client that sent a request, also behind a reverse proxy.</summary>
    public static IPAddress ClientOf(HttpContext http)
    {
        var address = http.Connection.RemoteIpAddress ?? IPAddress.None;
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        var proxies = options.ConnectionLimits.Proxies;
        var trust = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor,
            ForwardLimit = null,
        };
        trust.KnownProxies.Clear();
        trust.KnownIPNetworks.Clear();
        foreach (var network in proxies)
        {
            trust.KnownIPNetworks.Add(network);
        }

        // The middleware would trust everybody if no proxy is listed, and any connection on a Unix socket.
        app.UseWhen(
            http => proxies.Count > 0 && http.Connection.RemoteIpAddress is not null,
            proxied => proxied.UseForwardedHeaders(trust));
        next(app);
    };
}
