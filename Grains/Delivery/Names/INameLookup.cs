using System.Net;

namespace TimeMachine.Grains.Delivery.Names;

/// <summary>Looks up host names.</summary>
public interface INameLookup
{
    /// <summary>Returns a host's addresses in order of preference. May block until the name server responds.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The name does not exist, or the lookup failed.</exception>
    public IPAddress[] Lookup(string host);
}
