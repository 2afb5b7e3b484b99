using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Months;

/// <summary>Builds a cluster that keeps jobs for months, with the product's periods for scrubs, comparisons and
/// erasures. See "Runs that span months" in tests/Simulation/README.md.</summary>
public sealed class MonthsSetup : ISimulationSetup
{
    /// <summary>One ordinary seed in this many has this kind of run. No other kind forgets leftovers.</summary>
    internal const int Every = 499;

    internal const long DayUs = TimeSpan.MicrosecondsPerDay;
    internal const long SpanUs = 180 * DayUs;

    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn)
    {
        ArgumentNullException.ThrowIfNull(drawn);
        var product = new RaftOptions();
        return drawn with
        {
            SpansMonths = true,
            UsesFront = true,
            NodeCount = 3,
            InitialNodeCount = 3,
            VNodeCount = 3,
            HeartbeatMs = product.HeartbeatMs,
            ElectionMinMs = product.ElectionMinMs,
            HerdSize = 0,
            LogDisk = drawn.LogDisk with { SegmentBytes = 65_536, SlotsMax = 64 },
            CheckpointDisk = new(500, 1_000),

            // The script injects all faults, and ends the run.
            Faults = [],
            FaultsEndUs = 1,
            EndUs = 2 * SpanUs,
        };
    }

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        run.World.ReplayOptions = " --months";
        var plan = new ClusterPlan(run);
        var (nodes, observer) = PlainNodes.Start(run, () => plan);
        var client = new MonthsClient(run, plan);
        var jobs = new DistantJobs(run, client);
        observer.Recipients.Calm();
        observer.Recipients.Application = jobs.Receive;
        new MonthsScript(run, plan, nodes, client, jobs).Begin();
        return new ClusterDriver(run, plan, nodes);
    }
}
