using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Lateness.Queues;

/// <summary>Builds a cluster without faults whose recipient has a queue. It must get each job once.</summary>
public sealed class QueueSetup(QueueCase queueCase) : ISimulationSetup
{
    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn) => new LatenessSetup().Adjust(drawn) with
    {
        NodeCount = queueCase.NodeCount,
        InitialNodeCount = queueCase.NodeCount,
        HasUsualRouteShare = true,
    };

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        var plan = new ClusterPlan(run);
        var (nodes, observer) = PlainNodes.Start(run, () => plan);
        var cluster = new TimedCluster(run, plan, nodes, observer);
        observer.Recipients.Calm();
        observer.Recipients.Refuse = new QueueingRecipient(cluster, queueCase).Take;
        run.World.AddChecker(new QueueProducer(cluster, queueCase));
        return new ClusterDriver(run, plan, nodes);
    }
}
