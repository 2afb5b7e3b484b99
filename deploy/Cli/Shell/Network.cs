using System.Net.Http.Headers;
using System.Reflection;

namespace TimeMachine.Cli.Shell;

/// <summary>The connections of <c>tm</c> to a cluster. Each request names <c>tm</c> and its version.</summary>
internal sealed class Network(HttpMessageHandler connections) : DelegatingHandler(connections)
{
    private static readonly ProductInfoHeaderValue Product = new(
        "time-machine-tm",
        typeof(Network).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion.Split('+')[0]);

    /// <param name="proxy">The proxy of all requests; null for that of the system, which gets none for loopback.
    /// </param>
    /// <param name="authorityPath">The file of the authorities to trust; null for those of the system.</param>
    /// <exception cref="FormatException">The proxy or the file is invalid.</exception>
    public static Network Create(string? proxy, string? authorityPath)
    {
        if (proxy is not null && !ProxyChoice.IsAddress(proxy))
        {
            throw new FormatException("--proxy must be an address like http://proxy:3128.");
        }

        return new Network(new SocketsHttpHandler
        {
            Proxy = ProxyChoice.Of(proxy),
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectTimeout = TimeSpan.FromSeconds(3),

            // New connections look the host name up again.
            PooledConnectionLifetime = TimeSpan.FromMinutes(2),
            SslOptions =
            {
                CertificateChainPolicy = authorityPath is null ? null : PrivateAuthority.PolicyOf(authorityPath),
            },
        });
    }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.UserAgent.Clear();
        request.Headers.UserAgent.Add(Product);
        return base.SendAsync(request, cancellationToken);
    }
}
