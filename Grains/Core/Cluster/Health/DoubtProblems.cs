using System.Linq;

namespace TimeMachine.Core.Cluster;

/// <summary>Counts the jobs in doubt, which wait for a person.</summary>
internal static class DoubtProblems
{
    public static IEnumerable<HealthProblem> Find(ClusterReports reports)
    {
        var count = reports.All.Sum(static report => report.InDoubtCount);
        if (count > 0)
        {
            yield return new(
                "jobs_in_doubt",
                $"{count} {(count == 1 ? "job is" : "jobs are")} in doubt after a loss of data. List them with "
                    + "'tm job search DATABASE --reason in_doubt', and redrive or cancel them: see docs/in-doubt.md.");
        }
    }
}
