using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Cluster;

/// <summary>Records in the plan that groups begin a new generation.</summary>
public static class PlanGenerations
{
    /// <summary>Raises the generations of some groups, given by their numbers.
    /// Refused if the plan already has one of them, so that no two recoveries begin the same generation.</summary>
    public static ClusterPlan Raise(ClusterPlan plan, Dictionary<int, int> generations, out ErrorReply? error)
    {
        var raised = plan.ToContent().TryRaiseGenerations(generations);
        error = raised is null
            ? new ErrorReply(ErrorCodes.PlanConflict, "Another recovery has begun since this report was made.")
            : null;
        return raised?.ToStored() ?? plan;
    }
}
