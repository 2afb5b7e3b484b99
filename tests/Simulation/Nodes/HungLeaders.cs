using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The rule <c>hung-leader</c>: a node whose log disk hangs gives up the groups that others could lead.
/// </summary>
/// <remarks>A voter whose own log disk is stalled or slow could not lead either.</remarks>
internal sealed class HungLeaders(SimRun run)
{
    /// <summary>A node may fail this many checks in a row, because it steps down late after a freeze.</summary>
    private const int ChecksMax = 3;

    private const int ElectionsMax = 3;
    private readonly Dictionary<SimNode, int> _checksInRow = [];

    /// <summary>Until when the log disk at each address was stalled or slow.</summary>
    private readonly Dictionary<int, long> _faultyUntilUs = [];

    private long HungMs => ElectionsMax * run.Swarm.ElectionMaxMs;

    /// <summary>Called at regular intervals for each node.</summary>
    public void Check(SimNode node)
    {
        NoteFault(node);
        var isHung = node.Core is { } core && core.Engine.UnsyncedMs(node.Now) > HungMs
            && core.Engine.Groups.Any(raft => raft.Role == RaftRole.Leader && HasOtherWorkingDisk(raft));
        _checksInRow[node] = isHung ? _checksInRow.GetValueOrDefault(node) + 1 : 0;
        if (_checksInRow[node] > ChecksMax)
        {
            run.World.Violate("hung-leader", $"node {node.Host.Address} leads, although its log has not been synced "
                + $"for {node.Core!.Engine.UnsyncedMs(node.Now)} ms");
        }
    }

    private void NoteFault(SimNode node)
    {
        var disk = node.Host.LogDisk;
        var untilUs = disk.IsSlow ? run.World.NowUs : disk.StalledUntilUs;
        _faultyUntilUs[node.Host.Address] = Math.Max(untilUs, _faultyUntilUs.GetValueOrDefault(node.Host.Address));
    }

    private bool HasOtherWorkingDisk(RaftCore leader) => leader.Configuration.Members.ToArray().Any(member =>
        member.Kind == MemberKind.Voter && member.Replica != leader.Self
        && run.World.NowUs - _faultyUntilUs.GetValueOrDefault(member.Node.Value) > 1_000 * HungMs);
}
