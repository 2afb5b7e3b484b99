using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Cluster;

internal static class NodeGrainExtensions
{
    /// <summary>Limits the calls of a node without a silo. Orleans' response timeouts are shorter.</summary>
    public static readonly TimeSpan CallMax = TimeSpan.FromSeconds(3);

    public static INodeGrain Node(this IGrainFactory grains, string node) =>
        grains.GetGrain<INodeGrain>(PinnedKey.Of("node", node));
}
