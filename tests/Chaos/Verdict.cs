using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>The rules for the jobs of a ledger. None of them depends on the speed of the machine.</summary>
internal static class Verdict
{
    private const int EarlyMsMax = 1;
    private const int NamedMax = 5;

    /// <summary>Requires that each job was created and came, not early, and again only after a lost leader.</summary>
    public static Task JudgeAsync(Ledger ledger, RunJobs jobs, Report report)
    {
        JudgeFirstRequests(ledger, report);
        return Repeats.AfterLostLeader.JudgeAsync(jobs.Jobs, ledger.RepeatedIds, report);
    }

    /// <summary>Requires that each job was created and came, and not early.</summary>
    public static void JudgeFirstRequests(Ledger ledger, Report report)
    {
        var accepted = ledger.Jobs.Where(static job => job.AcceptedMs > 0).ToList();
        var lostCount = accepted.Count(static job => job.Arrivals.Count == 0);
        var earlyCount = ledger.Jobs.Count(IsEarly);
        report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"accepted {accepted.Count:N0}, lost {lostCount}, early {earlyCount}, failed creates "
            + $"{ledger.Failed.Count}, repeats {ledger.RepeatedIds.Count()}; {Lateness.Of(ledger.Jobs)}"));
        report.Require(accepted.Count > 0, "nothing was accepted");
        report.Require(lostCount == 0, "jobs were lost");
        report.Require(earlyCount == 0, "jobs came early");
        report.Require(ledger.Failed.Take(NamedMax).Select(static failure => $"failed create {failure}"));
    }

    /// <summary>Returns whether a job came before its time.</summary>
    public static bool IsEarly(LedgerJob job) =>
        job.Arrivals is { Count: > 0 } arrivals && arrivals[0] < job.TriggerMs - EarlyMsMax;
}
