using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Authenticates an Orleans client to the nodes.</summary>
public static class ClientKeyExtensions
{
    /// <summary>Sends an API key on each connection to a node. A call for which the key has no scope gets the error
    /// <see cref="ErrorCodes.Forbidden"/>. If the nodes refuse the key, the start of the host throws an
    /// <see cref="UnauthorizedAccessException"/>, whatever the retry filter says.</summary>
    /// <param name="client">The client. If it uses TLS, configure that first.</param>
    /// <param name="key">The key, or the text of a key file.</param>
    /// <exception cref="ArgumentException">There is no key in the text.</exception>
    public static IClientBuilder UseApiKey(this IClientBuilder client, string key) =>
        client.UseApiKey(key, retryIfRefused: false);

    /// <summary>Sends an API key on each connection to a node, and can keep trying if the nodes refuse it.</summary>
    /// <param name="client">The client. If it uses TLS, configure that first.</param>
    /// <param name="key">The key, or the text of a key file.</param>
    /// <param name="retryIfRefused">Leaves a refusal to the retry filter, for a key that the nodes will get later.
    /// </param>
    /// <exception cref="ArgumentException">There is no key in the text.</exception>
    public static IClientBuilder UseApiKey(this IClientBuilder client, string key, bool retryIfRefused)
    {
        ArgumentNullException.ThrowIfNull(client);
        var login = new ClientLogin(ClientGreeting.KeyOf(key));
        client.Configure<ClientConnectionOptions>(connections => connections.ConfigureConnection(pipe => pipe.Use(
            next => async link =>
            {
                await login.GreetAsync(link);
                await next(link);
            })));

        // Orleans registers its client as a hosted service with a factory. The type of the client is internal.
        var services = client.Services;
        for (var i = 0; i < services.Count && !retryIfRefused; i++)
        {
            if (services[i] is { IsKeyedService: false, ImplementationFactory: { } create } hosted
                && hosted.ServiceType == typeof(IHostedService))
            {
                services[i] = new ServiceDescriptor(
                    typeof(IHostedService), provider => login.Guard(create(provider)), hosted.Lifetime);
            }
        }

        return client;
    }
}
