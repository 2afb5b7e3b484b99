using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Checkers;

/// <summary>Counts how often the rules that have excuses judge, and how often each excuse applies. A long run fails if
/// a rule never judges. docs/develop/invariants.md explains each excuse.</summary>
internal static class Excuses
{
    /// <summary>The counter of each rule that bounds lateness.</summary>
    public static readonly Dictionary<string, Counter> LateJudged = new[]
    {
        "late-in-calm", "late-after-fault", "late-retry", "late-schedule", "late-at-most-once", "late-limited",
        "late-in-hours", "late-beside-failures",
    }.ToDictionary(static rule => rule, Judged);

    public static readonly Counter HiddenJudged = Judged("late-unreported");
    public static readonly Counter BusyWorker = Excused("late-in-calm", "busy-worker");
    public static readonly Counter NoReceipt = Excused("late-after-fault", "no-receipt");
    public static readonly Counter OverlappingFaults = Excused("late-after-fault", "overlapping-faults");
    public static readonly Counter InheritedClaim = Excused("late-at-most-once", "inherited-claim");
    public static readonly Counter LimitedTurn = Excused("late-limited", "permit-turn");
    public static readonly Counter CatchingUp = Excused("late-unreported", "catching-up");
    public static readonly Counter UnknownLoss = Excused("late-unreported", "no-receipt");

    public static readonly Counter WriteJudged = Judged("write-unanswered");
    public static readonly Counter NoMajority = Excused("write-unanswered", "no-majority");
    public static readonly Counter SlowSnapshot = Excused("write-unanswered", "slow-snapshot");

    public static readonly Counter TimeoutJudged = Judged("lease-timeout");
    public static readonly Counter WrongClock = Excused("lease-timeout", "wrong-clock");

    public static readonly Counter ConcurrencyJudged = Judged("lease-concurrency");
    public static readonly Counter UncountedLeases = Excused("lease-concurrency", "uncounted-leases");

    public static readonly Counter LeaseLateJudged = Judged("lease-late");
    public static readonly Counter PermitTurn = Excused("lease-late", "permit-turn");
    public static readonly Counter LossyLinks = Excused("lease-late", "lossy-links");

    public static readonly Counter LaneLateJudged = Judged("lane-late");
    public static readonly Counter LossyLanes = Excused("lane-late", "lossy-links");

    public static readonly Counter HoursJudged = Judged("hours-closed");
    public static readonly Counter SlowClock = Excused("hours-closed", "slow-clock");

    public static readonly Counter CatchUpJudged = Judged("not-caught-up");
    public static readonly Counter ForgottenDisk = Excused("not-caught-up", "forgotten-disk");

    public static readonly Counter CountJudged = Judged("counts-rows");
    public static readonly Counter MovedJob = Excused("counts-rows", "moved-job");

    public static readonly Counter QuotaJudged = Judged("front-quota");
    public static readonly Counter UncountedJobs = Excused("front-quota", "uncounted-jobs");

    private static Counter Judged(string rule) => Counter.Reach($"judged: {rule}");

    private static Counter Excused(string rule, string excuse) => Counter.Total($"excused: {rule}, {excuse}");
}
