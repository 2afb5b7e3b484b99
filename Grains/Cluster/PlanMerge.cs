using TimeMachine.Core.Cluster;

namespace TimeMachine.Grains.Cluster;

/// <summary>Applies <see cref="PlanRepair"/> to stored plans.</summary>
public static class PlanMerge
{
    /// <inheritdoc cref="PlanRepair.IsSameCluster"/>
    public static bool IsSameCluster(ClusterPlan one, ClusterPlan other) =>
        PlanRepair.IsSameCluster(one.ToContent(), other.ToContent());

    /// <inheritdoc cref="PlanRepair.Covers"/>
    public static bool Covers(ClusterPlan? stored, ClusterPlan copy) =>
        PlanRepair.Covers(stored?.ToContent(), copy.ToContent());

    /// <inheritdoc cref="PlanRepair.Of"/>
    public static ClusterPlan Of(ClusterPlan? stored, ClusterPlan copy)
    {
        var (found, known) = (stored?.ToContent(), copy.ToContent());
        var merged = PlanRepair.Of(found, known);
        return ReferenceEquals(merged, found) ? stored! : ReferenceEquals(merged, known) ? copy : merged.ToStored();
    }

    /// <inheritdoc cref="PlanRepair.FindContested"/>
    public static PlannedNode? FindContested(ClusterPlan plan, ClusterPlan other) =>
        PlanRepair.FindContested(plan.ToContent(), other.ToContent())?.ToStored();
}
