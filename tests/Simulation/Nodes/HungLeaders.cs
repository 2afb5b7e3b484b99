using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The rule <c>hung-leader</c>: a node whose log disk hangs gives up the groups that others could lead.
/// </summary>
internal sealed class HungLeaders(SimRun run)
{
    /// <summary>A node may fail this many checks in a row, because it steps down late after a freeze.</summary>
    private const int ChecksMax = 3;

    private const int ElectionsMax = 3;
    private readonly Dictionary<SimNode, int> _checksInRow = [];

    /// <summary>Called at regular intervals for each node.</summary>
    public void Check(SimNode node)
    {
        var isHung = node.Core is { } core && core.Engine.UnsyncedMs(node.Now) > ElectionsMax * run.Swarm.ElectionMaxMs
            && core.Engine.Groups.Any(static raft => raft is { Role: RaftRole.Leader, Configuration.VoterCount: > 1 });
        _checksInRow[node] = isHung ? _checksInRow.GetValueOrDefault(node) + 1 : 0;
        if (_checksInRow[node] > ChecksMax)
        {
            run.World.Violate("hung-leader", $"node {node.Host.Address} leads, although its log has not been synced "
                + $"for {node.Core!.Engine.UnsyncedMs(node.Now)} ms");
        }
    }
}
