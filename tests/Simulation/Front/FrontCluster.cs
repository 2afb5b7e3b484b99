using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Front;

/// <summary>The parts of a run whose clients call the product's grains.</summary>
internal sealed record FrontCluster(SimRun Run, ClusterPlan Plan, List<SimNode> Nodes)
{
    public World World => Run.World;

    public Draws Draws { get; } = new(Run.Swarm.RoutineSeed, 9);

    public List<FrontDoor> Doors { get; } = [];

    public bool AreFaultsOver => World.NowUs >= Run.Swarm.FaultsEndUs;

    /// <summary>Whether the faults, the drains and the restarts are long over.</summary>
    public bool IsCalm { get; set; }

    public Task PauseAsync(long leastMs, long mostMs) =>
        Run.Tasks.DelayAsync(Draws.Between(leastMs * 1_000, mostMs * 1_000));

    public void Require(bool holds, string rule, string otherwise)
    {
        if (!holds && !World.IsStopped)
        {
            World.Violate(rule, otherwise);
        }
    }
}
