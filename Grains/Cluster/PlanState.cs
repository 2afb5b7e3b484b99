namespace TimeMachine.Grains.Cluster;

/// <summary>The plan as kept in grain storage.</summary>
[GenerateSerializer]
[Alias("timemachine.plan-state")]
public sealed class PlanState
{
    /// <summary>The plan; null until the first node has registered.</summary>
    [Id(0)]
    public ClusterPlan? Plan { get; set; }
}
