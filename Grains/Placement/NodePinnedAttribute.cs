using Orleans.Placement;

namespace TimeMachine.Grains.Placement;

/// <summary>Marks a grain that runs on the node named in its key.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class NodePinnedAttribute() : PlacementAttribute(new NodePinnedStrategy());
