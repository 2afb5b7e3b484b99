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

    /// <summary>The nodes that are drained, stopped or frozen. Only their workers use another node, so that no
    /// failover hides a node that seems well but delivers nothing.</summary>
    public HashSet<int> Absent { get; } = [];

    public List<SimNode> Running => Nodes.FindAll(static node => node.Core is not null);

    public ClusterReports Collect() => new(Running.Select(static node => node.Report()));

    public bool IsGreen() => ClusterHealth.Of(Plan.ForKeeper, Collect()).Status == HealthStatus.Green;

    /// <summary>Cuts one direction of a link. A worker's calls pass through its node, so they are lost too.</summary>
    /// <returns>The repair.</returns>
    public Action Cut(int from, int to)
    {
        List<(int From, int To)> links =
        [
            (from, to),
            .. Workers.Where(worker => worker.Home == from).Select(worker => (worker.Address, to)),
            .. Workers.Where(worker => worker.Home == to).Select(worker => (from, worker.Address)),
        ];
        links.ForEach(link => Run.Network.Cut(link.From, link.To));
        return () => links.ForEach(link => Run.Network.Mend(link.From, link.To));
    }

    /// <summary>Returns the node on which a worker pulls: its own, or the next one that is not absent.</summary>
    public int NodeFor(int home) => Enumerable.Range(home - 1, Nodes.Count).Select(index => 1 + (index % Nodes.Count))
        .FirstOrDefault(node => !Absent.Contains(node), home);
}
