using System.Net;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Membership;

/// <summary>The identity of this process in Orleans, with a generation that does not depend on the clock alone.
/// </summary>
internal sealed class LocalSilo(SiloSettings settings, int generation) : ILocalSiloDetails
{
    public string Name => settings.Node.Name;

    public string ClusterId => settings.Cluster.Id;

    public string DnsHostName { get; } = Dns.GetHostName();

    public SiloAddress SiloAddress { get; } = AddressOf(settings, settings.Listen.SiloPort, generation);

    public SiloAddress GatewayAddress { get; } = AddressOf(settings, settings.Listen.GatewayPort, generation: 0);

    private static SiloAddress AddressOf(SiloSettings settings, int port, int generation) =>
        SiloAddress.New(IPAddress.Parse(settings.Listen.SiloAddress), port, generation);
}
