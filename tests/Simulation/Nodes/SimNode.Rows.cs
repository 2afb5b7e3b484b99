namespace TimeMachine.Simulation.Nodes;

/// <content>What a crash would find on the node's disks.</content>
public sealed partial class SimNode
{
    private const long RepairUsMax = 10_000_000;

    /// <summary>When the node last found damage.</summary>
    private long _lostAtUs;

    /// <summary>Reads during the start and those of checkers are not counted.</summary>
    internal SimReads Reads => field ??= new SimReads(_run.World, () => _loop is not null && Host.DiskErrors.IsArmed);

    /// <summary>Checks at the end of a run that no replica still waits for rows that a peer could send.</summary>
    internal void CheckRepaired()
    {
        foreach (var raft in Core?.Engine.Groups ?? [])
        {
            if (raft.LacksRows && !MayBeForgotten && _lostAtUs + RepairUsMax < _run.World.NowUs)
            {
                _run.World.Violate("not-repaired", $"node {Id} still lacks the rows of group {raft.Group}");
            }
        }
    }

    /// <summary>Checks that the durable rows of each replica reach the beginning of its log. Otherwise a crash now
    /// would lose the replica, although no disk failed.</summary>
    internal void CheckRows()
    {
        if (Core is not { } core)
        {
            return;
        }

        foreach (var raft in core.Engine.Groups.Where(static raft => !raft.LacksRows))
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
