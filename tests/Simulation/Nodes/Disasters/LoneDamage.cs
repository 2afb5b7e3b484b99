using TimeMachine.Core.Loop;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The log of a node with the only copy is damaged, each time after checkpoints have covered it. No replica
/// may stop, and the ledger allows no job to be lost.</summary>
internal sealed class LoneDamage(DisasterCluster cluster)
{
    private const int RoundCount = 8;
    private static readonly Counter Struck = Counter.Total("covered log records damaged");

    private SimNode Node => cluster.Nodes[0];

    public IEnumerable<Wait> Strike()
    {
        for (var round = 0; round < RoundCount; round++)
        {
            yield return cluster.Pause(1_000, 20_000);
            yield return cluster.Written();
            cluster.Ledger.IsPaused = true;
            yield return new("checkpoints that cover the log", TryCover);

            var log = Node.Host.LogDisk;
            var isStruck = cluster.Draws.Chance(1, 2) ? log.TryFlipBit() : log.TryBreakSector();
            cluster.World.Count(Struck, isStruck ? 1 : 0);
            Node.Host.Crash(cluster.Draws.Pick(Enum.GetValues<CrashKind>()));
            cluster.Ledger.IsPaused = false;
            yield return cluster.Written();
        }
    }

    public void Check()
    {
        if (Node.HasRefused || Node.Loop is { Stopped.Count: > 0 })
        {
            cluster.World.Violate("covered-damage-costs", "the node or a vnode has stopped for needless records");
        }
    }

    private bool TryCover()
    {
        if (Node.Core is null)
        {
            return false;
        }

        var isCovered = PlannedStop.TryCoverLog(Node.Loop!);
        if (!isCovered)
        {
            Node.Turn();
        }

        return isCovered;
    }
}
