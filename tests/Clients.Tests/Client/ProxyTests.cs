using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace TimeMachine.Clients.Tests.Client;

public sealed class ProxyTests
{
    [Theory]
    [InlineData("http://127.0.0.1:8001", true)]
    [InlineData("http://127.9.9.9", true)]
    [InlineData("http://[::1]:8001", true)]
    [InlineData("http://[::ffff:127.0.0.1]", true)]
    [InlineData("https://LOCALHOST.:8001", true)]
    [InlineData("http://node-1.localhost", true)]
    [InlineData("http://notlocalhost", false)]
    [InlineData("http://localhost.example", false)]
    public void The_proxy_of_the_system_is_not_chosen_for_loopback(string url, bool isDirect)
    {
        var choice = new ProxyChoice(() => new WebProxy("http://proxy.example"));

        Assert.Equal(isDirect, choice.IsBypassed(new Uri(url)));
    }

    [Fact]
    public async Task A_proxy_in_the_settings_gets_the_requests_and_its_password()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var proxy = builder.Build();
        proxy.Run(RespondAsync);
        await proxy.StartAsync();
        var address = proxy.Urls.Single().Replace("//", "//ada:p%40ss@", StringComparison.Ordinal);
        using var client = new TimeMachineClient(
            new() { Urls = { cluster.Url }, Proxy = address, TryTimeout = AnsweredNodes.Patience });

        var response = await client.SendAsync(new RestRequest(HttpMethod.Get, "/livez"));

        Assert.Matches(@"^Basic YWRhOnBAc3M= time-machine-client-dotnet/\d+\.\d+\.\d+[^+]*$", response.Body);

        static Task RespondAsync(HttpContext http)
        {
            var headers = http.Request.Headers;
            http.Response.StatusCode = headers.ProxyAuthorization.Count == 0 ? 407 : 200;
            http.Response.Headers.ProxyAuthenticate = "Basic";
            return http.Response.WriteAsync($"{headers.ProxyAuthorization} {headers.UserAgent}");
        }
    }

    [Theory]
    [InlineData("proxy:3128")]
    [InlineData("ftp://ada:secret@proxy")]
    public void A_malformed_proxy_is_refused_without_its_password(string proxy)
    {
        var options = new TimeMachineOptions { Urls = { "http://a" }, Proxy = proxy };

        var error = Assert.Throws<ArgumentException>(() => new TimeMachineClient(options));

        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }
}
