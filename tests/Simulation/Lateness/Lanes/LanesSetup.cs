using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Lateness.Lanes;

/// <summary>Builds three nodes without faults, on which a thousand lanes share a route. Some of the lanes go bad.
/// </summary>
public sealed class LanesSetup : ISimulationSetup
{
    /// <summary>One ordinary seed in this many has bad lanes, unless it belongs to another kind of run.</summary>
    public const int Every = 21;

    /// <summary>Consecutive seeds have different cases, so this many have all.</summary>
    public static int CaseCount => LaneCase.All.Count;

    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn) =>
        new LatenessSetup().Adjust(drawn) with { NodeCount = 3, InitialNodeCount = 3, HasUsualRouteShare = true };

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        run.World.ReplayOptions = " --lanes";
        var laneCase = LaneCase.All[(int)(run.World.Seed % (ulong)CaseCount)];
        var plan = new ClusterPlan(run);
        var (nodes, observer) = PlainNodes.Start(run, () => plan);
        observer.Recipients.Calm();
        observer.Recipients.Refuse = laneCase.Refuse;
        var cluster = new TimedCluster(run, plan, nodes, observer);
        var checker = new LanesChecker(cluster, laneCase);
        run.World.AddChecker(checker);
        _ = new LanesProducer(cluster, laneCase, checker);
        _ = laneCase.IsPull ? new LanesWorker(cluster, laneCase, checker) : null;
        return new ClusterDriver(run, plan, nodes);
    }
}
