using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Faults;

/// <summary>Turns some runs into routines, and lets some others heal within seconds.</summary>
public static class RoutineSwarms
{
    private const int RoutineEvery = 6;
    private const int HealingEvery = 3;
    private const int FaultKindCount = 7;

    /// <summary>No such fault destroys data or changes the plan, so only the routine's own steps can lose a job.
    /// </summary>
    internal static readonly FaultKind[] Passing =
    [
        FaultKind.Loss, FaultKind.Delay, FaultKind.Duplication, FaultKind.Reordering, FaultKind.SlowLink,
        FaultKind.SlowSync, FaultKind.Partition, FaultKind.Freeze, FaultKind.ProcessKill, FaultKind.PowerLoss,
    ];

    /// <summary>The first three nodes are in different zones, so the cluster is formed without a zone's majority.
    /// </summary>
    private static readonly string[] Layouts = ["abcab", "abcabc", "abcaa", "abcaab"];

    /// <summary>Returns the configuration of a run. With <paramref name="isRoutine"/>, it always has a routine.
    /// </summary>
    public static SwarmConfig Adjust(SwarmConfig drawn, bool isRoutine)
    {
        ArgumentNullException.ThrowIfNull(drawn);
        var draws = new Draws(drawn.RoutineSeed, 1);
        var (isDrawn, healAfterMs) = (draws.Chance(1, RoutineEvery), draws.Between(15_000, 40_000));
        if (drawn.HasLargeHerd || !(isDrawn || isRoutine))
        {
            return drawn.NodeCount > drawn.ReplicaCount && draws.Chance(1, HealingEvery)
                ? drawn with { HealAfterMs = healAfterMs }
                : drawn;
        }

        var routine = draws.Pick(Enum.GetValues<RoutineKind>()[1..]);
        var zones = routine == RoutineKind.ZoneGone ? draws.Pick(Layouts) : "";
        var (nodeCount, initialCount) = routine switch
        {
            RoutineKind.GrowAndShrink => (5, 3),
            RoutineKind.NodeGone => Both((int)draws.Between(4, 5)),
            RoutineKind.ZoneGone => (zones.Length, 3),
            RoutineKind.FirstStart => (3, 1),
            _ => Both(Math.Min(drawn.NodeCount, 5)),
        };
        var heartbeatMs = Math.Max(drawn.HeartbeatMs, 100 * (nodeCount - 2));
        return drawn with
        {
            Routine = routine,
            NodeCount = nodeCount,
            InitialNodeCount = initialCount,
            Zones = zones,
            ExpectedNodes = routine == RoutineKind.FirstStart ? nodeCount : 1,
            HealAfterMs = routine is RoutineKind.NodeGone or RoutineKind.ZoneGone ? healAfterMs : null,
            HeartbeatMs = heartbeatMs,
            ElectionMinMs = drawn.ElectionMinMs / drawn.HeartbeatMs * heartbeatMs,
            Faults = [.. Passing.OrderBy(_ => draws.Next()).Take(FaultKindCount).Order()],
            Intensity = 1,
        };

        static (int, int) Both(int count) => (count, count);
    }
}
