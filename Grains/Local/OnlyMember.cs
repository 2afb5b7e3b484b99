using System.Collections.Immutable;
using System.Net;

namespace TimeMachine.Grains.Direct;

/// <summary>The membership of a node without a silo. The node is the only member, and stays active.</summary>
internal sealed class OnlyMember : IClusterMembershipService, ILocalSiloDetails
{
    public OnlyMember(string name, IPEndPoint address)
    {
        Name = name;
        SiloAddress = new SiloAddress(address, Generation: 1);
        var self = new ClusterMember(SiloAddress, SiloStatus.Active, name);
        CurrentSnapshot = new ClusterMembershipSnapshot(
            ImmutableDictionary<SiloAddress, ClusterMember>.Empty.Add(SiloAddress, self), new MembershipVersion(1));
    }

    public string Name { get; }

    public SiloAddress SiloAddress { get; }

    public ClusterMembershipSnapshot CurrentSnapshot { get; }

    public ValueTask Refresh() => ValueTask.CompletedTask;
}
