using TimeMachine.Core.Cluster;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Lateness;

/// <summary>The parts of a run that judges lateness.</summary>
internal sealed record TimedCluster(SimRun Run, ClusterPlan Plan, List<SimNode> Nodes, SimObserver Observer)
{
    public World World => Run.World;

    public Draws Draws { get; } = new(Run.Swarm.RoutineSeed, 7);

    public List<TimedWorker> Workers { get; } = [];

    /// <summary>The node that is drained, stopped or frozen; 0 for none. Only its workers use another node, so that no
    /// failover hides a node that seems well but delivers nothing.</summary>
    public int Absent { get; set; }

    public List<SimNode> Running => Nodes.FindAll(static node => node.Core is not null);

    public ClusterReports Collect() => new(Running.Select(static node => node.Report()));

    public bool IsGreen() => ClusterHealth.Of(Plan.ForKeeper, Collect()).Status == HealthStatus.Green;

    /// <summary>Cuts one direction of a link. A worker's calls pass through its node, so they are lost too.</summary>
    public void Cut(int from, int to)
    {
        Run.Network.Cut(from, to);
        Workers.FindAll(worker => worker.Home == from).ForEach(worker => Run.Network.Cut(worker.Address, to));
        Workers.FindAll(worker => worker.Home == to).ForEach(worker => Run.Network.Cut(from, worker.Address));
    }
}
