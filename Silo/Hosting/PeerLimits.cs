using System.Diagnostics.Metrics;
using Orleans.Configuration;
using TimeMachine.Api.Connections;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>Limits the connections to the silo and gateway ports.</summary>
internal static class PeerLimits
{
    private const int DescriptorPart = 16;
    private const int ConnectionsMaxDefault = 4_000;

    /// <summary>Adds the limits before TLS, so that a refused connection costs no handshake.</summary>
    public static void AddBeforeTls(IServiceCollection services, ListenSettings settings)
    {
        var limits = ConnectionLimits.Of(settings.ConnectionsMax, DescriptorPart, ConnectionsMaxDefault);
        services.AddOptions<SiloConnectionOptions>().Configure<TimeProvider, IMeterFactory>((ports, clock, meters) =>
        {
            var silo = new ConnectionGate("silo", limits, clock, meters);
            var gateway = new ConnectionGate("gateway", limits, clock, meters);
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
}
