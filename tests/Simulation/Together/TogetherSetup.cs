using TimeMachine.Core.Raft;
using TimeMachine.Core.Routing;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Together;

/// <summary>Builds a cluster whose clients and workers use all features at once, through the product's grains. Its
/// checkers see only requests, responses and deliveries. See docs/develop/together.md.</summary>
public sealed class TogetherSetup : ISimulationSetup
{
    /// <summary>No other choice of a run depends on the seed's remainder by this prime.</summary>
    private const int Cycle = 31;

    /// <summary>The other special kinds take a fifth of these seeds, which leaves a third of all.</summary>
    private const int SeedsInCycle = 13;

    /// <summary>Returns whether an ordinary seed has this kind of run, unless it has another special kind.</summary>
    public static bool IsFor(ulong seed) => seed % Cycle >= Cycle - SeedsInCycle;

    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn)
    {
        ArgumentNullException.ThrowIfNull(drawn);
        var product = new RaftOptions();
        return drawn with
        {
            UsesFront = true,
            JudgesLateness = true,
            KeepsFinishedJobs = true,
            NodeCount = 3,
            InitialNodeCount = 3,
            VNodeCount = 4,
            HeartbeatMs = product.HeartbeatMs,
            ElectionMinMs = product.ElectionMinMs,
            HerdSize = 0,
            UsualLink = drawn.UsualLink with { LossPpm = 0, ReorderPpm = 0 },
            LogDisk = drawn.LogDisk with { SegmentBytes = 65_536, SlotsMax = 64 },
            CheckpointDisk = new(500, 1_000),

            // The script injects all faults, and ends the run.
            Faults = [],
            FaultsEndUs = 1,
            EndUs = 600_000_000,
        };
    }

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        run.World.ReplayOptions = " --together";
        var plan = new ClusterPlan(run);
        var (nodes, observer) = PlainNodes.Start(run, () => plan);
        var cluster = new FrontCluster(run, plan, nodes);
        cluster.Doors.AddRange(nodes.Select(node => new FrontDoor(cluster, node, new IntakeOptions())));
        var script = new TogetherScript(cluster);
        observer.Recipients.Calm();
        observer.Recipients.Application = script.Receive;
        run.World.AddChecker(script);
        return new ClusterDriver(run, plan, nodes);
    }
}
