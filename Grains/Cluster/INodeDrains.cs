namespace TimeMachine.Grains.Cluster;

/// <summary>Reaches the nodes for a drain and its checks. The simulator has its own implementation.</summary>
internal interface INodeDrains
{
    /// <summary>The plan as this node knows it; null while the node starts.</summary>
    public ClusterPlan? Plan { get; }

    /// <summary>Collects the descriptions of the plan's nodes that respond, each with its decoded report.</summary>
    public Task<List<DescribedNode>> DescribeAsync(ClusterPlan plan);

    /// <inheritdoc cref="INodeGrain.DrainAsync"/>
    public Task DrainAsync(string node, TimeSpan duration);
}
