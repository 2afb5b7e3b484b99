using System.Net;

namespace TimeMachine.Grains.Delivery.Reach;

/// <summary>Classifies addresses by the IANA IPv4 and IPv6 Special-Purpose Address Registries.</summary>
internal static class AddressKinds
{
    /// <summary>A connection to 0.0.0.0 or :: reaches this machine, so a forged DNS response could otherwise bypass the
    /// loopback rule.</summary>
    private static readonly IPNetwork[] Unusable = Parse(
        "0.0.0.0/8", "224.0.0.0/4", "255.255.255.255/32", "::/128", "ff00::/8");

    /// <summary>Link-local addresses, and metadata services of Azure, Alibaba, Oracle, AWS, Google, Scaleway.</summary>
    private static readonly IPNetwork[] Metadata = Parse(
        "169.254.0.0/16", "168.63.129.16/32", "100.100.100.200/32", "192.0.0.192/32", "fd00:ec2::/32",
        "fd20:ce::254/128", "fd00:42::42/128", "fe80::/10");

    private static readonly IPNetwork[] Private = Parse(
        "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24",
        "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",
        "::/96", "64:ff9b:1::/48", "100::/64", "2001::/23", "2001:db8::/32", "3fff::/20", "5f00::/16", "fc00::/7",
        "fec0::/10");

    /// <summary>Classifies an address that embeds no other one.</summary>
    public static AddressKind Of(IPAddress address) =>
        IPAddress.IsLoopback(address) ? AddressKind.Loopback
        : IsIn(Unusable, address) ? AddressKind.Unusable
        : IsIn(Metadata, address) ? AddressKind.Metadata
        : IsIn(Private, address) ? AddressKind.Private
        : AddressKind.Public;

    private static bool IsIn(IPNetwork[] networks, IPAddress address)
    {
        foreach (var network in networks)
        {
            if (network.Contains(address))
            {
                return true;
            }
        }

        return false;
    }

    private static IPNetwork[] Parse(params string[] networks) => [.. networks.Select(IPNetwork.Parse)];
}
