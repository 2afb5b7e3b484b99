using System.Net;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Serialization.Session;
using TimeMachine.Api;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Front;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Links;

/// <summary>Adds authentication to the silo and gateway ports of a node.</summary>
internal static class PortGuardSetup
{
    /// <summary>TLS must be added first.</summary>
    public static void Add(IServiceCollection services, SiloSettings settings, ClusterSecret secret)
    {
        services.TryAddSingleton<IKeySource, NodeKeys>();
        services.AddClientKeys(settings.Api);
        var connected = new ConnectedClients();
        services.AddSingleton<IClientGuard>(connected);
        var self = new IPEndPoint(IPAddress.Parse(settings.Listen.SiloAddress), settings.Listen.SiloPort);
        var nodes = new NodeHandshake(secret.LinkKey);
        services.AddOptions<SiloConnectionOptions>().Configure<IServiceProvider>((ports, provider) =>
        {
            var log = provider.GetRequiredService<ILogger<RefusedLinks>>();

            // The keys are resolved lazily: they come from the node, which itself needs these connections.
            var clients = new ClientGate(
                provider.GetRequiredService<IClientKeys>,
                connected,
                provider.GetRequiredService<SerializerSessionPool>());
            var guard = new PortGuard(nodes, self, clients, new RefusedLinks(log, TimeProvider.System));
            ports.ConfigureSiloOutboundConnection(pipe => pipe.Use(next => link => guard.ToNodeAsync(link, next)));
            ports.ConfigureSiloInboundConnection(pipe => pipe.Use(next => link => guard.FromNodeAsync(link, next)));
            ports.ConfigureGatewayInboundConnection(
                pipe => pipe.Use(next => link => guard.FromClientAsync(link, next)));
        });
    }
}
