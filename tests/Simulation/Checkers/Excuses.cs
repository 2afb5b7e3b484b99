using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Checkers;

/// <summary>Counts how often a checker tolerates a breach of its rule, for each reason that the manual admits.
/// </summary>
/// <remarks>docs/develop/invariants.md explains each excuse, and how to avoid a new one.</remarks>
public static class Excuses
{
    public static readonly Counter BusyWorker = Excused("late-in-calm", "busy-worker");
    public static readonly Counter NoReceipt = Excused("late-after-fault", "no-receipt");
    public static readonly Counter InheritedClaim = Excused("late-at-most-once", "inherited-claim");
    public static readonly Counter LimitedTurn = Excused("late-limited", "permit-turn");
    public static readonly Counter NoMajority = Excused("write-unanswered", "no-majority");
    public static readonly Counter UncountedLeases = Excused("lease-concurrency", "uncounted-leases");
    public static readonly Counter SlowClock = Excused("hours-closed", "slow-clock");
    public static readonly Counter UnknownAttempt = Excused("hours-attempt", "no-receipt");
    public static readonly Counter ForgottenDisk = Excused("not-caught-up", "forgotten-disk");
    public static readonly Counter UncountedJobs = Excused("front-quota", "uncounted-jobs");
    public static readonly Counter LostWithNode = Excused("together-lost", "lost-node");
    public static readonly Counter DoubledWithNode = Excused("together-doubled", "lost-node");
    public static readonly Counter StoppedRoute = Excused("together-late", "paused-or-closed");
    public static readonly Counter InLane = Excused("together-late", "lane");
    public static readonly Counter RouteLimit = Excused("together-late", "route-limit");

    private static Counter Excused(string rule, string excuse) => Counter.Total($"excused: {rule}, {excuse}");
}
