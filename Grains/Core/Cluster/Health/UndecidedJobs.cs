using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Counts the jobs that need an operator's decision: those in doubt, and the other dead and unknown ones. It
/// also counts the schedules whose route was deleted.</summary>
internal static class UndecidedJobs
{
    private const string FindDatabases = "Find their databases with 'tm database list --undecided'";

    public static IEnumerable<HealthProblem> Find(ClusterReports reports)
    {
        if (reports.All.Sum(static report => report.InDoubtCount) is > 0 and var inDoubtCount)
        {
            yield return new(
                "jobs_in_doubt",
                $"{SubjectOf(inDoubtCount)} in doubt after a loss of data. {FindDatabases}, list them with "
                    + "'tm job search DATABASE --reason in_doubt', and redrive or cancel them: see docs/repair.md.");
        }

        // One tenant's schedule or job must not stop a script that waits for a green cluster, as in a rolling upgrade.
        if (reports.All.Sum(static report => report.CutOffScheduleCount) is > 0 and var cutOffCount)
        {
            yield return new(
                "schedules_cut_off",
                $"{cutOffCount} {(cutOffCount == 1 ? "schedule" : "schedules")} cannot run, because of a deleted "
                    + "route. 'tm schedule list DATABASE' shows route_deleted for each. Create the route and save the "
                    + "schedule again, or pause or delete it.",
                HealthStatus.Green);
        }

        if (reports.All.Sum(static report => report.DeadJobCount) is > 0 and var deadCount)
        {
            yield return new(
                "jobs_dead",
                $"{SubjectOf(deadCount)} dead or unknown. {FindDatabases}, list them with "
                    + "'tm job search DATABASE --state dead,unknown', and redrive or delete them: "
                    + "see docs/failures.md.",
                HealthStatus.Green);
        }
    }

    private static string SubjectOf(long count) => count == 1 ? "1 job is" : $"{count} jobs are";
}
