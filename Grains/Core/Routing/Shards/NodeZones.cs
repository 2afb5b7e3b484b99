using System.Linq;

namespace TimeMachine.Core.Routing;

/// <summary>The zones that nodes have named. A node without a zone shares none with another node.</summary>
public sealed class NodeZones(IReadOnlyDictionary<NodeId, string> names)
{
    /// <summary>With fewer zones, one of them must hold a majority. Zones then have no effect on the placement.
    /// </summary>
    public const int ZonesMin = 3;

    public static NodeZones None { get; } = new(new Dictionary<NodeId, string>());

    /// <summary>Returns whether two nodes fail together. A node shares a zone with itself.</summary>
    public bool AreShared(NodeId left, NodeId right) => left == right
        || (names.TryGetValue(left, out var name) && names.TryGetValue(right, out var other) && name == other);

    /// <summary>Returns how many of a group's <paramref name="copies"/> one zone may hold: less than a majority, or
    /// else as few as the nodes allow. There must be a node for each copy.</summary>
    public int ShareMax(IReadOnlyCollection<NodeId> nodes, int copies)
    {
        Invariant.Require(copies <= nodes.Count);
        var sizes = SizesOf(nodes);
        if (sizes.Count < ZonesMin)
        {
            return copies;
        }

        var share = Math.Max(1, copies / 2);
        while (nodes.Count - sizes.Sum(size => Math.Max(0, size - share)) < copies)
        {
            share++;
        }

        return share;
    }

    /// <summary>Returns why the loss of one zone may stop vnodes; empty if it cannot, or if no node has a zone.
    /// </summary>
    public string WarningFor(IReadOnlyCollection<NodeId> nodes, int replicas)
    {
        var sizes = SizesOf(nodes);
        var unnamedCount = nodes.Count - sizes.Sum();
        var reason = sizes.Count switch
        {
            0 => null,
            _ when unnamedCount > 0 => $"{unnamedCount} of {nodes.Count} nodes have no zone",
            < ZonesMin => $"The nodes are in {sizes.Count} zone(s), and {ZonesMin} are needed",
            _ when ShareMax(nodes, replicas) * 2 >= replicas =>
                $"One zone holds at least half of the {replicas} replica(s) of a vnode",
            _ => null,
        };
        return reason is null ? "" : reason + ": the loss of one zone may stop vnodes.";
    }

    /// <summary>Returns whether a zone has more than <paramref name="share"/> of the nodes.</summary>
    internal bool HasLarger(IReadOnlyCollection<NodeId> nodes, int share) =>
        SizesOf(nodes).Exists(size => size > share);

    private List<int> SizesOf(IEnumerable<NodeId> nodes) =>
        [.. nodes.Where(names.ContainsKey).CountBy(node => names[node]).Select(static zone => zone.Value)];
}
