using System.Net;
using System.Net.Sockets;

namespace TimeMachine.Grains.Delivery.Reach;

/// <summary>A list of networks (<c>10.0.0.0/8</c>), addresses (<c>10.1.2.3</c>), host names (<c>orders.internal</c>)
/// and domains (<c>*.svc.cluster.local</c>), from settings or database records.</summary>
public sealed class NetworkList
{
    private const string AnyBelow = "*.";
    private readonly List<IPNetwork> _networks = [];
    private readonly HashSet<IPAddress> _addresses = [];
    private readonly HashSet<string> _hosts = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _domains = [];

    /// <summary>Parses a list. Invalid items match nothing.</summary>
    public NetworkList(IEnumerable<string> items)
    {
        ArgumentNullException.ThrowIfNull(items);
        foreach (var item in items)
        {
            Add(item);
        }
    }

    /// <summary>Whether an item is a valid network, address, host name or domain.</summary>
    public static bool IsValid(string? item) =>
        TryParse(item, out _) || (!string.IsNullOrEmpty(item) && IsHostName(WithoutStar(item)));

    /// <summary>Whether an address is in the list or in one of its networks.</summary>
    public bool Contains(IPAddress address) =>
        _networks.Exists(network => network.Contains(address));

    /// <summary>Whether the list names this single address, not only a network that contains it.</summary>
    public bool HasSingle(IPAddress address) => _addresses.Contains(address);

    /// <summary>Whether the list contains a host name (without trailing dot) or one of its parent domains.</summary>
    public bool ContainsHost(string host)
    {
        ArgumentNullException.ThrowIfNull(host);
        return _hosts.Contains(host)
            || _domains.Exists(domain => host.EndsWith(domain, StringComparison.OrdinalIgnoreCase));
    }

    private void Add(string item)
    {
        if (TryParse(item, out var network))
        {
            _networks.Add(network);
            if (network.PrefixLength == BitsOf(network.BaseAddress))
            {
                _addresses.Add(network.BaseAddress);
            }
        }
        else if (IsValid(item) && item.StartsWith(AnyBelow, StringComparison.Ordinal))
        {
            _domains.Add('.' + AsciiNameOf(item[AnyBelow.Length..]));
        }
        else if (IsValid(item))
        {
            _hosts.Add(AsciiNameOf(item));
        }
    }

    private static bool TryParse(string? item, out IPNetwork network)
    {
        // The parser would also accept "10" and "10.1" as addresses.
        if (IPAddress.TryParse(item, out var address)
            && (address.AddressFamily == AddressFamily.InterNetworkV6 || address.ToString() == item))
        {
            network = new IPNetwork(address, BitsOf(address));
            return true;
        }

        return IPNetwork.TryParse(item, out network);
    }

    private static int BitsOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork ? 32 : 128;

    private static string WithoutStar(string item) =>
        item.StartsWith(AnyBelow, StringComparison.Ordinal) ? item[AnyBelow.Length..] : item;

    /// <summary>Returns a host name in the ASCII form in which names are compared.</summary>
    private static string AsciiNameOf(string name) => new Uri("http://" + name).IdnHost.TrimEnd('.');

    private static bool IsHostName(string name) => Uri.CheckHostName(name) == UriHostNameType.Dns;
}
