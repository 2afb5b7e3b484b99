using System.Collections.Immutable;
using System.Net;

namespace TimeMachine.Grains.Direct;

/// <summary>The membership of a node without a silo. It is the only member, and stays active.</summary>
internal sealed class OnlyMember : IClusterMembershipService, ILocalSiloDetails
{
    public OnlyMember(string name, IPEndPoint address)
    {
        Name = name;
        SiloAddress = SiloAddress.New(address, gen: 1);
        var self = new ClusterMember(SiloAddress, SiloStatus.Active, name);
        CurrentSnapshot = new ClusterMembershipSnapshot(
            ImmutableDictionary<SiloAddress, ClusterMember>.Empty.Add(SiloAddress, self), new MembershipVersion(1));
    }

    public string Name { get; }

    public SiloAddress SiloAddress { get; }

    public ClusterMembershipSnapshot CurrentSnapshot { get; }

    IAsyncEnumerable<ClusterMembershipSnapshot> IClusterMembershipService.MembershipUpdates => throw Unsupported();

    string ILocalSiloDetails.ClusterId => throw Unsupported();

    string ILocalSiloDetails.DnsHostName => throw Unsupported();

    SiloAddress ILocalSiloDetails.GatewayAddress => throw Unsupported();

    public ValueTask Refresh(MembershipVersion minimumVersion, CancellationToken cancellationToken) =>
        ValueTask.CompletedTask;

    Task<bool> IClusterMembershipService.TryKill(SiloAddress siloAddress) => throw Unsupported();

    private static NotSupportedException Unsupported() => new("The node has no silo.");
}
