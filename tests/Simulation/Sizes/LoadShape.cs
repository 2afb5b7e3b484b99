namespace TimeMachine.Simulation.Sizes;

/// <summary>A cluster, and its load of timers.</summary>
/// <param name="NodeCount">The nodes.</param>
/// <param name="VNodeCount">The vnodes.</param>
/// <param name="TimersPerNode">The timers that begin each second, for each node.</param>
/// <param name="LimitedRouteCount">The routes with limits that share the timers; 0 for one route without.</param>
public sealed record LoadShape(int NodeCount, int VNodeCount, int TimersPerNode, int LimitedRouteCount)
{
    /// <summary>The timers that begin each second in the whole cluster.</summary>
    public int TimersPerSecond => NodeCount * TimersPerNode;
}
