namespace TimeMachine.Simulation.Nodes;

/// <content>What a crash would find on the node's disks.</content>
public sealed partial class SimNode
{
    /// <summary>Reads during the start and those of checkers are not counted.</summary>
    internal SimReads Reads => field ??= new SimReads(_run.World, () => _loop is not null && Host.DiskErrors.IsArmed);

    /// <summary>Checks that the durable rows of each replica reach the beginning of its log. Otherwise a crash now
    /// would lose the replica, although no disk failed.</summary>
    internal void CheckRows()
    {
        if (Core is not { } core)
        {
            return;
        }

        foreach (var raft in core.Engine.Groups)
        {
            var begins = core.Engine.Log.FirstKept(raft.Group);
            if (_rows!.DurableIndexOf(raft.Group, raft.Self) is { } index && index + 1 < begins)
            {
                _run.World.Violate("rows-behind-log", $"node {Id} has the rows of group {raft.Group} up to {index} on "
                    + $"its disk, and its log begins at {begins}");
            }
        }
    }
}
