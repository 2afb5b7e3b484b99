namespace TimeMachine.Grains.Cluster;

/// <summary>Nothing else writes the plan of a local node, so it is never read again.</summary>
internal static class PlanReload
{
    public static ValueTask RequestAsync(IPlanGrain plan) => ValueTask.CompletedTask;
}
