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

    /// <summary>The memory of a connection without a long head; 0 if it is not counted.</summary>
    internal int EachBytes { get; init; }

    /// <summary>The port's part of the memory budget. A setting may allow more connections than fit.</summary>
    internal long BudgetBytes { get; init; }

    internal long BytesMax => Math.Max(BudgetBytes, (long)Max * EachBytes);

    internal long PerAddressBytesMax => Math.Max(BytesMax - (BytesMax / AddressPart), (long)PerAddressMax * EachBytes);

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

    /// <summary>Counts the connections of Orleans clients in their part of the budget for bodies.</summary>
    public ConnectionLimits ForGateway(long bodiesBytes, bool usesTls) => this with
    {
        EachBytes = ConnectionMemory.EachBytes(usesTls),
        BudgetBytes = ConnectionMemory.GatewayPartOf(bodiesBytes),
    };

    /// <summary>Lowers the limits to the connections that fit into the budget. One address may use three quarters of
    /// them, because a small node must still serve many workers behind one address.</summary>
    public ConnectionLimits WithinBudget()
    {
        var count = (int)(BudgetBytes / EachBytes);
        return this with
        {
            Max = Math.Min(Max, count),
            PerAddressMax = Math.Min(PerAddressMax, count - (count / AddressPart)),
        };
    }
}
