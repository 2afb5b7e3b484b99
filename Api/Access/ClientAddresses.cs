using System.Net;
using Microsoft.AspNetCore.Http;

namespace TimeMachine.Api.Access;

/// <summary>Finds the address of the client that sent a request, also behind a reverse proxy.</summary>
internal sealed class ClientAddresses(ApiOptions options)
{
    private const string ForwardedFor = "X-Forwarded-For";
    private readonly IReadOnlyList<IPNetwork> _proxies = options.ConnectionLimits.Proxies;

    /// <summary>Returns the client's address. X-Forwarded-For counts only from the proxies in the settings: by
    /// default, nginx passes on the header that its client sent. Each proxy adds its client at the end.</summary>
    public IPAddress Of(HttpContext http)
    {
        var address = Plain(http.Connection.RemoteIpAddress ?? IPAddress.None);
        if (!IsProxy(address) || http.Request.Headers[ForwardedFor] is not { Count: > 0 } header)
        {
            return address;
        }

        var forwarded = header.ToString().Split(',', StringSplitOptions.TrimEntries);
        for (var i = forwarded.Length - 1; i >= 0 && IsProxy(address); i--)
        {
            if (!IPAddress.TryParse(forwarded[i], out var client))
            {
                break;
            }

            address = Plain(client);
        }

        return address;
    }

    private static IPAddress Plain(IPAddress address) =>
        address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private bool IsProxy(IPAddress address)
    {
        foreach (var network in _proxies)
        {
            if (network.Contains(address))
            {
                return true;
            }
        }

        return false;
    }
}
