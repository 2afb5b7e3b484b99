namespace TimeMachine.Chaos;

/// <summary>The rule on repeats: a job arrives again only after an attempt that ended without a response.</summary>
/// <remarks>The job's history must have such an attempt for each repeat, so its route needs <c>keep_delivered</c>. A
/// slow machine causes more elections and timeouts, but none that the history lacks.</remarks>
/// <param name="errors">The errors of attempts that allow a repeat.</param>
internal sealed class Repeats(params string[] errors)
{
    public const string LeaderLost = "leader_lost";
    private const int NamedMax = 5;

    /// <summary>For runs whose faults can outlast a timeout or a lease.</summary>
    public static Repeats AfterNoResponse { get; } = new(LeaderLost, "timeout", "lease_expired");

    /// <summary>For all other runs. Their recipients and workers respond in time.</summary>
    public static Repeats AfterLostLeader { get; } = new(LeaderLost);

    /// <summary>Reads the repeated jobs, and fails the run for each repeat without a cause.</summary>
    /// <param name="jobs">Their collection.</param>
    /// <param name="repeatedIds">The job's id for each request beyond its first.</param>
    /// <param name="report">Gets the failed checks.</param>
    public async Task JudgeAsync(JobsClient jobs, IEnumerable<string> repeatedIds, Report report)
    {
        var broken = new List<string>();
        foreach (var (id, count) in repeatedIds.CountBy(static id => id).ToList())
        {
            var history = (await jobs.GetAsync(id))?.Attempts ?? [];
            if (!Allows(history, count))
            {
                var ends = string.Join(' ', history.Select(static attempt => attempt.Error ?? "ok"));
                broken.Add($"{id} came {count + 1} times with the attempts [{ends}]");
            }
        }

        report.Require(broken.Count == 0, $"{broken.Count} jobs were repeated without a cause");
        report.Require(broken.Take(NamedMax));
    }

    public bool Allows(IEnumerable<JobAttempt> history, int repeatCount) =>
        repeatCount <= history.Count(attempt => errors.Contains(attempt.Error));
}
