using TimeMachine.Core.Cluster;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Lateness;

/// <summary>The parts of a run that judges lateness.</summary>
internal sealed record TimedCluster(SimRun Run, ClusterPlan Plan, List<SimNode> Nodes, SimObserver Observer)
{
    private readonly HashSet<int> _absent = [];
    private readonly List<(int From, int To)> _cuts = [];
    private List<(int From, int To)> _workerCuts = [];

    public World World => Run.World;

    public Draws Draws { get; } = new(Run.Swarm.RoutineSeed, 7);

    public List<TimedWorker> Workers { get; } = [];

    public List<SimNode> Running => Nodes.FindAll(static node => node.Core is not null);

    public ClusterReports Collect() => new(Running.Select(static node => node.Report()));

    public bool IsGreen() => ClusterHealth.Of(Plan.ForKeeper, Collect()).Status == HealthStatus.Green;

    /// <summary>Notes that a node is drained, stopped or frozen. Only its workers use another node, so that no
    /// failover hides a node that seems well but delivers nothing.</summary>
    public void AddAbsent(SimNode node)
    {
        _absent.Add(node.Host.Address);
        CutWorkers();
    }

    public void ClearAbsent()
    {
        _absent.Clear();
        CutWorkers();
    }

    /// <summary>Cuts one direction of a link, and returns the repair.</summary>
    public Action Cut(int from, int to)
    {
        Run.Network.Cut(from, to);
        _cuts.Add((from, to));
        CutWorkers();
        return () =>
        {
            Run.Network.Mend(from, to);
            _cuts.Remove((from, to));
            CutWorkers();
        };
    }

    /// <summary>Returns the node on which a worker pulls: its own, or the next one that is not absent.</summary>
    public int NodeFor(int home) => Enumerable.Range(home - 1, Nodes.Count).Select(index => 1 + (index % Nodes.Count))
        .FirstOrDefault(node => !_absent.Contains(node), home);

    /// <summary>A worker's calls pass through its node, so they are lost on that node's broken links.</summary>
    private void CutWorkers()
    {
        _workerCuts.ForEach(link => Run.Network.Mend(link.From, link.To));
        _workerCuts = [.. Workers.SelectMany(CutsOf)];
        _workerCuts.ForEach(link => Run.Network.Cut(link.From, link.To));
    }

    private IEnumerable<(int From, int To)> CutsOf(TimedWorker worker)
    {
        var node = NodeFor(worker.Home);
        return _cuts.Where(cut => cut.From == node).Select(cut => (worker.Address, cut.To))
            .Concat(_cuts.Where(cut => cut.To == node).Select(cut => (cut.From, worker.Address)));
    }
}
