using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Builds nodes of one version with their rows in memory, for runs that bring their own clients.</summary>
internal static class PlainNodes
{
    /// <summary>Adds all nodes, and starts the first ones. <paramref name="planOf"/> is called for each.</summary>
    public static (List<SimNode> Nodes, SimObserver Observer) Start(SimRun run, Func<ClusterPlan> planOf)
    {
        var world = run.World;
        var checks = new JobCheckOptions { CommonClock = world.CommonClock };
        var observer = new SimObserver(world.Seed, checks, () => NodeSetup.EpochUs + world.NowUs, world.Violate);
        var nodes = new List<SimNode>();
        var versions = new VersionMix(run, nodes, isMixed: false);
        for (var address = 1; address <= run.Swarm.NodeCount; address++)
        {
            var node = new SimNode(run, planOf(), observer) { Versions = versions, All = nodes };
            var host = run.AddNode(address, node);
            var stored = new StoredReplicas(host, run.Swarm.FirstSnapshotKey);
            node.Attach(host, new MemoryRowDisk(stored, node.Meter, node.Reads)
            {
                LacksIndex = () => run.Swarm.UsesFront && world.Draws.Queries.Chance(1, 4),
            });
            nodes.Add(node);
        }

        nodes[..run.Swarm.InitialNodeCount].ForEach(static node => node.Host.StartAfter(0));
        return (nodes, observer);
    }
}
