using System.Net;

namespace TimeMachine.Grains.Delivery.Names;

/// <summary>Looks up names through the operating system: hosts file, search domains and name servers.</summary>
public sealed class SystemNames : INameLookup
{
    public IPAddress[] Lookup(string host) => Dns.GetHostAddresses(host);
}
