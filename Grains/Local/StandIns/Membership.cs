using System.Net;

namespace Orleans.Runtime;

/// <summary>The state of a member. Each value has the number that Orleans stores in SQL.</summary>
public enum SiloStatus
{
    None = 0,
    Joining = 2,
    Active = 3,
    Dead = 6,
}

/// <summary>Identifies one run of a node's process.</summary>
public sealed record SiloAddress(IPEndPoint Endpoint, int Generation)
{
    public static SiloAddress New(IPAddress address, int port, int generation) => new(new(address, port), generation);

    public int CompareTo(SiloAddress other) => string.CompareOrdinal(ToString(), other.ToString());
}

/// <summary>The version of the list of members.</summary>
public readonly record struct MembershipVersion(long Value);

internal sealed record ClusterMember(SiloAddress SiloAddress, SiloStatus Status, string Name);

internal sealed record ClusterMembershipSnapshot(
    IReadOnlyDictionary<SiloAddress, ClusterMember> Members, MembershipVersion Version);

internal interface IClusterMembershipService
{
    public ClusterMembershipSnapshot CurrentSnapshot { get; }

    public ValueTask Refresh();
}

internal interface ILocalSiloDetails
{
    public string Name { get; }

    public SiloAddress SiloAddress { get; }
}
