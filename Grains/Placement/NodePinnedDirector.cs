using Orleans.Runtime.Placement;

namespace TimeMachine.Grains.Placement;

/// <summary>Places a grain on the active silo named in its key.</summary>
internal sealed class NodePinnedDirector(IClusterMembershipService membership) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(
        PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var key = target.GrainIdentity.Key.ToString() ?? "";
        var node = PinnedKey.NodeOf(key);
        return membership.CurrentSnapshot.Find(node) is { } silo
            ? Task.FromResult(silo)
            : Task.FromException<SiloAddress>(new NodeDownException($"Node '{node}' is not an active member."));
    }
}
