using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Builds a cluster that loses a majority of its disks, its SQL database, or both, or a single node whose log
/// is damaged. Each node has its own copy of the plan. The only client is a <see cref="JobLedger"/>, because the usual
/// checkers allow no job to be lost.</summary>
public sealed class DisasterSetup : ISimulationSetup
{
    /// <summary>One ordinary seed in this many has a disaster.</summary>
    public const int Every = 13;

    private const int FaultKindCount = 5;
    private const int SpareCount = 2;

    private static readonly FaultKind[] LoneFaults =
        [FaultKind.SlowSync, FaultKind.Freeze, FaultKind.ProcessKill, FaultKind.PowerLoss];

    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn)
    {
        ArgumentNullException.ThrowIfNull(drawn);
        var draws = new Draws(drawn.RoutineSeed, 3);
        var isAlone = new Draws(drawn.RoutineSeed, 6).Chance(1, 4);
        var losesMajority = !isAlone && draws.Chance(2, 3);
        var losesSql = !isAlone && (!losesMajority || draws.Chance(1, 3));
        var clusterCount = !losesSql && draws.Chance(1, 3) ? 5 : 3;
        var initialCount = isAlone ? 1 : clusterCount;
        var heartbeatMs = Math.Max(drawn.HeartbeatMs, 200);
        var faults = isAlone ? LoneFaults : RoutineSwarms.Passing;
        return drawn with
        {
            LosesMajority = losesMajority,
            LosesSql = losesSql,
            DamagesOnlyCopy = isAlone,
            ReplicaCount = isAlone ? 1 : drawn.ReplicaCount,
            InitialNodeCount = initialCount,
            NodeCount = initialCount + (losesSql ? SpareCount : 0),
            HeartbeatMs = heartbeatMs,
            ElectionMinMs = drawn.ElectionMinMs / drawn.HeartbeatMs * heartbeatMs,
            Faults = [.. faults.OrderBy(_ => draws.Next()).Take(FaultKindCount).Order()],
            Intensity = 1,
            HerdSize = 0,

            // Small segments are soon recycled, so that a node needs snapshots after an outage.
            LogDisk = drawn.LogDisk with { SegmentBytes = 16_384, SlotsMax = 64 },
            FaultsEndUs = 300_000_000,

            // The operator ends the run earlier, unless the cluster is stuck.
            EndUs = 1_400_000_000,
        };
    }

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        var world = run.World;
        world.ReplayOptions = " --disasters";
        var (nodes, _) = PlainNodes.Start(run, () => new ClusterPlan(run));
        var sql = new SimSql(run, nodes);
        var ledger = new JobLedger(run, sql.Plan);
        world.AddChecker(new DisasterOperator(new DisasterCluster(run, nodes, sql, ledger)));
        return new ClusterDriver(run, sql.Plan, nodes);
    }
}
