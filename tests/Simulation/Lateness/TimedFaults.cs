using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Lateness;

/// <summary>The faults that are on at the same time in a run that judges lateness.</summary>
internal sealed class TimedFaults(TimedCluster cluster)
{
    private readonly List<Action> _repairs = [];

    /// <summary>A hanging disk cannot be woken before its time, and a full one soon refuses the run's jobs.</summary>
    public static IReadOnlyList<LastingFault> Repairable { get; } =
        [.. Enum.GetValues<LastingFault>().Except([LastingFault.HungDisk, LastingFault.FullDisk])];

    /// <summary>Strikes a random node. The other node is at the far end of a broken link.</summary>
    public (SimNode Node, SimNode Other) Inject(LastingFault fault)
    {
        // At most one clock is wrong.
        var wrong = fault == LastingFault.WrongClock ? cluster.Nodes.Find(static each => each.Host.Clock.IsBad) : null;
        var node = wrong ?? cluster.Draws.Pick(cluster.Nodes);
        var other = cluster.Draws.Pick(cluster.Nodes.FindAll(each => each != node));
        cluster.World.Trace($"fault {fault} node {node.Host.Address} other {other.Host.Address}");
        _repairs.Add(Strike(fault, node, other.Host.Address));
        return (node, other);
    }

    public void Repair()
    {
        cluster.World.Trace($"the faults are repaired");
        _repairs.ForEach(static repair => repair());
    }

    /// <returns>The repair.</returns>
    private Action Strike(LastingFault fault, SimNode node, int other)
    {
        var host = node.Host;
        var draws = cluster.Draws;
        switch (fault)
        {
            case LastingFault.CutLink:
                return cluster.Cut(host.Address, other) + cluster.Cut(other, host.Address);
            case LastingFault.OneWayLink:
                return cluster.Cut(host.Address, other);
            case LastingFault.SlowDisk:
                host.LogDisk.SlowSyncUs = draws.Between(400_000, 1_500_000);
                return () => host.LogDisk.SlowSyncUs = 0;
            case LastingFault.HungDisk:
                host.LogDisk.StalledUntilUs = cluster.Run.Swarm.EndUs;
                return NoRepair;
            case LastingFault.FullDisk:
                host.LogDisk.IsFull = true;
                host.CheckpointDisk.IsFull = true;
                return NoRepair;
            case LastingFault.FrozenNode:
                cluster.AddAbsent(node);
                host.Freeze();
                return () => host.Thaw(timerFirst: draws.Chance(1, 2));
            case LastingFault.DeadNode:
                cluster.AddAbsent(node);
                node.IsKeptDown = true;
                host.Crash(CrashKind.ProcessKill);
                return () => node.IsKeptDown = false;
            case LastingFault.WrongClock:
                host.Clock.Step(draws.Between(1_000_000, 120_000_000) * (draws.Chance(1, 2) ? 1 : -1));
                return host.Clock.Mend;
            default:
                throw new ArgumentOutOfRangeException(nameof(fault));
        }
    }

    private static void NoRepair() => throw new InvalidOperationException("This fault cannot be repaired.");
}
