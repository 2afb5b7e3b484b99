using System.Diagnostics.Metrics;
using Orleans.Configuration;
using TimeMachine.Api.Connections;
using TimeMachine.Grains.Memory;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>Limits the connections to the silo and gateway ports.</summary>
internal static class PeerLimits
{
    private const int DescriptorPart = 16;
    private const int ConnectionsMaxDefault = 4_000;

    /// <summary>Adds the limits before TLS, so that a refused connection costs no handshake.</summary>
    public static void AddBeforeTls(IServiceCollection services, SiloSettings settings)
    {
        var limits = ConnectionLimits.Of(settings.Listen.ConnectionsMax, DescriptorPart, ConnectionsMaxDefault);
        var ofClients = limits.ForGateway(settings.Memory.BytesOf(MemoryPart.Bodies), settings.Tls.HasFiles());
        ofClients = settings.Listen.ConnectionsMax > 0 ? ofClients : ofClients.WithinBudget();
        services.AddKeyedSingleton(
            ConnectionGate.Gateway, (provider, _) => CreateGate(provider, ConnectionGate.Gateway, ofClients));
        services.AddOptions<SiloConnectionOptions>().Configure<IServiceProvider>((ports, provider) =>
        {
            var silo = CreateGate(provider, "silo", limits);
            var gateway = provider.GetRequiredKeyedService<ConnectionGate>(ConnectionGate.Gateway);
            ports.ConfigureSiloInboundConnection(pipe => pipe.UseGate(silo));
            ports.ConfigureGatewayInboundConnection(pipe => pipe.UseGate(gateway));
        });
    }

    /// <summary>Marks a connection as used at its first byte after TLS, a point that strangers do not reach.</summary>
    public static void AddBehindTls(IServiceCollection services) =>
        services.Configure<SiloConnectionOptions>(ports =>
        {
            ports.ConfigureSiloInboundConnection(pipe => pipe.UseFirstByte());
            ports.ConfigureGatewayInboundConnection(pipe => pipe.UseFirstByte());
        });

    private static ConnectionGate CreateGate(IServiceProvider provider, string port, ConnectionLimits limits) => new(
        port, limits, provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<IMeterFactory>());
}
