using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Checkers;

/// <summary>Counts how often the rules that have excuses judge, and how often each excuse applies. A long run fails if
/// a rule never judges. docs/invariants.md explains each excuse.</summary>
internal static class Excuses
{
    public static readonly Counter CalmJudged = Counter.Reach("judged: late-in-calm");
    public static readonly Counter FaultJudged = Counter.Reach("judged: late-after-fault");
    public static readonly Counter HiddenJudged = Counter.Reach("judged: late-unreported");
    public static readonly Counter BusyWorker = Counter.Total("excused: late-in-calm, busy-worker");
    public static readonly Counter NoReceipt = Counter.Total("excused: late-after-fault, no-receipt");

    public static readonly Counter WriteJudged = Counter.Reach("judged: write-unanswered");
    public static readonly Counter NoMajority = Counter.Total("excused: write-unanswered, no-majority");
    public static readonly Counter SlowSnapshot = Counter.Total("excused: write-unanswered, slow-snapshot");

    public static readonly Counter TimeoutJudged = Counter.Reach("judged: lease-timeout");
    public static readonly Counter WrongClock = Counter.Total("excused: lease-timeout, wrong-clock");

    public static readonly Counter LeaseLateJudged = Counter.Reach("judged: lease-late");
    public static readonly Counter LossyLinks = Counter.Total("excused: lease-late, lossy-links");

    public static readonly Counter CatchUpJudged = Counter.Reach("judged: not-caught-up");
    public static readonly Counter ForgottenDisk = Counter.Total("excused: not-caught-up, forgotten-disk");
}
