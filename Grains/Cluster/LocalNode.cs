using TimeMachine.Core.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Cluster;

/// <summary>The node of this process: its name, its copy of the plan, its host and the membership. Any thread may read
/// it. Only the classes in <c>Lifecycle</c> change the plan and the host.</summary>
internal sealed class LocalNode(
    NodeServiceOptions options, ILocalSiloDetails silo, IClusterMembershipService membership)
{
    private volatile NodeHost? _host;
    private volatile ClusterPlan? _plan;

    public string Name => silo.Name;

    public SiloAddress Silo => silo.SiloAddress;

    public IClusterMembershipService Membership => membership;

    /// <summary>Null while the node is not open.</summary>
    public NodeHost? Host { get => _host; set => _host = value; }

    /// <summary>The newest known plan; null until the node is open.</summary>
    public ClusterPlan? Plan { get => _plan; set => _plan = value; }

    public PlanNews PlanNews { get; } = new();

    /// <summary>The node's number; none before the plan is known.</summary>
    public NodeId Self => new(_plan?.Find(Name)?.Id ?? 0);

    /// <summary>The cluster's feature level, as known here; the floor while the node is not open.</summary>
    public FeatureLevel Level => _host?.Level ?? FeatureLevel.Floor;

    /// <summary>What the cluster's first start waits for, as a clause for the operator; empty if it is over.</summary>
    /// <remarks>A node that joins a running cluster learns from the plan first that it is over.</remarks>
    public string FirstStartWait =>
        _plan is { Level: 0 } plan && (_host?.IsFirstStart ?? options.Node.ExpectedNodes > 1)
            ? FirstStart.WaitOf(options.Node.ExpectedNodes, plan.ToContent().ListMembers().Length)
            : "";

    /// <summary>The highest feature level that this node reads.</summary>
    public FeatureLevel LevelMax => new((ushort)Math.Min(FeatureLevel.Newest.Value, options.Node.FeatureLevelMax));

    /// <summary>Returns the name of a node if it is an active member; otherwise null.</summary>
    public string? NameOfActive(NodeId node) =>
        _plan?.Nodes.Find(known => known.Id == node.Value) is { } planned
            && membership.CurrentSnapshot.Find(planned.Name) is not null
            ? planned.Name
            : null;

    /// <summary>Checks that a pinned grain runs on its own node. On another node, it would use the wrong disk.
    /// </summary>
    public Task CheckHomeAsync(string key) => PinnedKey.NodeOf(key).SequenceEqual(Name)
        ? Task.CompletedTask
        : throw new NodeDownException($"'{key}' does not live on '{Name}'.");
}
