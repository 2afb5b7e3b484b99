using TimeMachine.Core.Cluster;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.SlowDisks;

/// <summary>Builds a cluster with the product's timing and quick disks, which <see cref="SlowDiskScript"/> slows down.
/// The seed draws each choice that is not given.</summary>
public sealed class SlowDiskSetup : ISimulationSetup
{
    /// <summary>One ordinary seed in this many has slow disks, unless it belongs to another kind of run.</summary>
    public const int Every = 23;

    private static readonly int[] NodeCounts = [1, 3, 3, 3, 3];

    /// <summary>The disk that becomes slow.</summary>
    public DiskKinds? Disk { get; init; }

    /// <summary>Whether jobs are seconds apart, instead of milliseconds.</summary>
    public bool? IsQuiet { get; init; }

    /// <summary>The number of nodes.</summary>
    public int? NodeCount { get; init; }

    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn)
    {
        var timed = new LatenessSetup().Adjust(drawn);
        var nodeCount = NodeCount ?? new Draws(timed.RoutineSeed, 8).Pick(NodeCounts);
        return timed with
        {
            NodeCount = nodeCount,
            InitialNodeCount = nodeCount,
            ReplicaCount = nodeCount,

            // A stalled disk prepares no slot. As in the product, a slot holds the batches of many seconds.
            LogDisk = new(SegmentBytes: 1 << 20, SlotsMax: 16, SyncUs: 500, SyncJitterUs: 500),
        };
    }

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        run.World.ReplayOptions = " --slow-disks";
        var draws = new Draws(run.Swarm.RoutineSeed, 9);
        var disk = Disk ?? (draws.Chance(1, 2) ? DiskKinds.Log : DiskKinds.Data);
        var plan = new ClusterPlan(run);
        var (nodes, observer) = PlainNodes.Start(run, () => plan);
        observer.Recipients.Calm();
        nodes.ForEach(node => node.Reads.IsCold = disk == DiskKinds.Data);
        var cluster = new SlowCluster(run, plan, nodes, disk);
        var jobs = new SteadyJobs(run, plan, observer.Recipients, IsQuiet ?? draws.Chance(1, 2), draws);
        run.World.AddChecker(new SlowDiskScript(cluster, jobs, draws));
        return new ClusterDriver(run, plan, nodes);
    }
}
