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

    /// <summary>The seeds from 1 to this number have all cases.</summary>
    public static int CaseCount => LaneCase.All.Count;

    /// <summary>Returns the case of a seed. The ordinary seeds are multiples of <see cref="Every"/>, and would
    /// otherwise have only some cases.</summary>
    public static int CaseNumberOf(ulong seed) => (int)((seed % Every == 0 ? seed / Every : seed) % (ulong)CaseCount);

    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn) =>
        new LatenessSetup().Adjust(drawn) with { NodeCount = 3, InitialNodeCount = 3, HasUsualRouteShare = true };

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        run.World.ReplayOptions = " --lanes";
        var laneCase = LaneCase.All[CaseNumberOf(run.World.Seed)];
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
