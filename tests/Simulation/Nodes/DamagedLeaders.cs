using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The rule <c>damaged-leader</c>: a leader that lacks rows hands over to an intact voter. Later faults would
/// often replace it before a write has waited for too long.</summary>
internal sealed class DamagedLeaders(SimRun run)
{
    /// <summary>Several heartbeats fit into this many checks, and each of them can begin a handover.</summary>
    private const int ChecksMax = 10;

    private const long SoundUs = 10_000_000;
    private readonly Dictionary<SimNode, int> _checksInRow = [];

    /// <summary>Called at regular intervals for each node.</summary>
    public void Check(SimNode node)
    {
        var staying = node.IsHealthy ? node.Core!.Engine.Groups.FirstOrDefault(raft => Stays(node, raft)) : null;
        _checksInRow[node] = staying is null ? 0 : _checksInRow.GetValueOrDefault(node) + 1;
        if (_checksInRow[node] > ChecksMax)
        {
            run.World.Violate("damaged-leader", $"node {node.Host.Address} leads group {staying!.Group} without rows, "
                + "although an intact voter could take over");
        }
    }

    private bool Stays(SimNode node, RaftCore raft) =>
        raft is { Role: RaftRole.Leader, LacksRows: true } && raft.TransferTarget == ReplicaId.None
        && raft.Configuration.Members.ToArray().Any(member => CouldTakeOver(member, node, raft));

    private bool CouldTakeOver(Member member, SimNode home, RaftCore leader)
    {
        var node = home.All[member.Node.Value - 1];
        return member.Kind == MemberKind.Voter && node.IsHealthy
            && node.Core!.Engine.Find(leader.Group) is { LacksRows: false } raft
            && raft.Self == member.Replica && raft.Leader == leader.Self
            && leader.TryGetProgress(member.Replica, out var match, out _) && match == leader.Log.LastIndex
            && run.Network.IsSoundFor(SoundUs, home.Host.Address, node.Host.Address)
            && run.Network.IsSoundFor(SoundUs, node.Host.Address, home.Host.Address);
    }
}
