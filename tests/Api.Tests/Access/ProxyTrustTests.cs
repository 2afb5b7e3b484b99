using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api.Access;

namespace TimeMachine.Api.Tests.Access;

public sealed class ProxyTrustTests
{
    [Theory]
    [InlineData("203.0.113.9:51234", "203.0.113.9")]
    [InlineData("[2001:db8::9]:51234", "2001:db8::9")]
    [InlineData("[2001:db8::9]", "2001:db8::9")]
    [InlineData("2001:db8::9:443", "2001:db8::9:443")]
    [InlineData("[::ffff:203.0.113.9]:80", "203.0.113.9")]
    [InlineData("198.51.100.7:1, 203.0.113.9:2, 127.0.0.1:3", "203.0.113.9")]
    [InlineData("203.0.113.9:65536", "127.0.0.1")]
    [InlineData("203.0.113.9, unknown", "127.0.0.1")]
    public async Task A_forwarded_address_may_have_a_port(string header, string client) =>
        Assert.Equal(client, await ClientOfAsync("127.0.0.1", "127.0.0.1", header));

    [Theory]
    [InlineData("10.0.0.0/8", "10.1.2.3", "203.0.113.9")]
    [InlineData("10.0.0.0/8", "::ffff:10.1.2.3", "203.0.113.9")]
    [InlineData("10.0.0.0/8", "::ffff:192.0.2.1", "192.0.2.1")]
    [InlineData("10.0.0.0/8", "127.0.0.1", "127.0.0.1")]
    [InlineData("10.0.0.0/8", "::1", "::1")]
    [InlineData("10.0.0.0/8", null, "255.255.255.255")]
    [InlineData(null, "192.0.2.1", "192.0.2.1")]
    public async Task Only_a_listed_proxy_is_trusted(string? proxy, string? peer, string client) =>
        Assert.Equal(client, await ClientOfAsync(proxy, peer, "198.51.100.7, 203.0.113.9"));

    private static async Task<string> ClientOfAsync(string? proxy, string? peer, string header)
    {
        var options = proxy is null ? new ApiOptions() : new ApiOptions { Proxies = { proxy } };
        await using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        var app = new ApplicationBuilder(services);
        new ProxyTrust(options).Configure(static rest => rest.Run(static _ => Task.CompletedTask))(app);
        var http = new DefaultHttpContext();
        http.Connection.RemoteIpAddress = peer is null ? null : IPAddress.Parse(peer);
        http.Request.Headers["X-Forwarded-For"] = header;

        await app.Build()(http);

        return ProxyTrust.ClientOf(http).ToString();
    }
}
