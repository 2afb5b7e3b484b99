using TimeMachine.Core.Cluster;

namespace TimeMachine.Grains.Cluster;

/// <summary>Converts between the plan that is stored and sent, and the one on which Core decides.</summary>
internal static class PlanConversion
{
    public static PlanContent ToContent(this ClusterPlan plan) => new()
    {
        Revision = plan.Revision,
        VNodeCount = plan.VNodeCount,
        ReplicaTarget = plan.ReplicaTarget,
        FormedBy = plan.FormedBy,
        IsFormed = plan.IsFormed,
        ShardMap = plan.ShardMap,
        Level = plan.Level,
        Generations = plan.Generations,
        BackedUpAtMs = plan.BackedUpAtMs,
        ForgottenIds = plan.ForgottenIds,
        Nodes = plan.Nodes.ConvertAll(static node => new PlanNode(node.Id, node.Name, node.IsIn, node.Zone)
        {
            Disk = node.Disk,
            Batch = node.Batch,
            RegisteredAtMs = node.RegisteredAtMs,
        }),
    };

    public static ClusterPlan ToStored(this PlanContent plan) => new()
    {
        Revision = plan.Revision,
        VNodeCount = plan.VNodeCount,
        ReplicaTarget = plan.ReplicaTarget,
        FormedBy = plan.FormedBy,
        IsFormed = plan.IsFormed,
        ShardMap = plan.ShardMap,
        Level = plan.Level,
        Generations = plan.Generations,
        BackedUpAtMs = plan.BackedUpAtMs,
        ForgottenIds = plan.ForgottenIds,
        Nodes = [.. plan.Nodes.Select(ToStored)],
    };

    public static PlannedNode ToStored(this PlanNode node) => new()
    {
        Id = node.Id,
        Name = node.Name,
        IsIn = node.IsIn,
        Zone = node.Zone,
        Disk = node.Disk,
        Batch = node.Batch,
        RegisteredAtMs = node.RegisteredAtMs,
    };

    /// <summary>Applies one of Core's changes. Returns the same object if nothing changes.</summary>
    public static ClusterPlan Apply(this ClusterPlan plan, Func<PlanContent, PlanContent> change)
    {
        var before = plan.ToContent();
        var after = change(before);
        return ReferenceEquals(after, before) ? plan : after.ToStored();
    }
}
