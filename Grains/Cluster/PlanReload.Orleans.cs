using Orleans.Core.Internal;

namespace TimeMachine.Grains.Cluster;

/// <summary>Makes the plan's grain read the SQL database again.</summary>
internal static class PlanReload
{
    public static ValueTask RequestAsync(IPlanGrain plan) => plan.Cast<IGrainManagementExtension>().DeactivateOnIdle();
}
