using System.Net;

namespace TimeMachine.Api.Connections;

/// <summary>The limits of one port's inbound connections.</summary>
/// <param name="Max">The limit for the port.</param>
/// <param name="PerAddressMax">The limit for one client address. An IPv6 /64 network is one address.</param>
/// <param name="Proxies">Networks of proxies. Like loopback, only <paramref name="Max"/> limits them.</param>
public sealed record ConnectionLimits(int Max, int PerAddressMax, IReadOnlyList<IPNetwork> Proxies)
{
    /// <summary>The lowest limit, however few file descriptors there are.</summary>
    private const int MaxLeast = 16;

    /// <summary>One address may use this fraction of all connections.</summary>
    private const int AddressPart = 4;

    /// <summary>Derives limits from the file descriptors of this process.</summary>
    /// <param name="max">The limit; 0 for a fraction of the descriptors.</param>
    /// <param name="descriptorPart">The fraction: 4 for a quarter.</param>
    /// <param name="partMax">The highest limit that the fraction may give.</param>
    public static ConnectionLimits Of(int max, int descriptorPart, int partMax)
    {
        var all = max > 0
            ? Math.Max(max, MaxLeast)
            : Math.Clamp(ProcessDescriptors.Max / descriptorPart, MaxLeast, partMax);
        return new ConnectionLimits(all, Math.Max(1, all / AddressPart), []);
    }

    /// <summary>Lowers the limits to a count. One address may use three quarters of it, because a small node must
    /// still serve many workers behind one address.</summary>
    internal ConnectionLimits AtMost(int count) => this with
    {
        Max = Math.Min(Max, count),
        PerAddressMax = Math.Min(PerAddressMax, count - (count / AddressPart)),
    };
}
