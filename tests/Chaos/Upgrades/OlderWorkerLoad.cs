namespace TimeMachine.Chaos.Upgrades;

/// <summary>Gives jobs to each <see cref="OlderWorker"/> during a fault, and checks that each job runs, and
/// again only after a lost leader.</summary>
internal sealed class OlderWorkerLoad(ChaosCluster cluster, string tree, RunClock clock)
{
    private const int JobsPerSecond = 20;

    /// <summary>A slow machine does not reach it, so no lease may expire.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    /// <param name="isOver">Jobs are created until this is true.</param>
    /// <param name="report">Gets the findings.</param>
    public async Task RunAsync(Func<bool> isOver, Report report)
    {
        var outcomes = await Task.WhenAll(OlderWorker.Kinds.Select(kind => RunAsync(kind, isOver)));
        foreach (var (kind, ledger, deliveredCount, hasEnded) in outcomes)
        {
            report.Say($"older worker {kind}:");
            await Verdict.JudgeAsync(ledger, new RunJobs(cluster, kind), report);
            report.Require(deliveredCount == ledger.Jobs.Count, $"jobs of {kind} did not finish");
            report.Require(!hasEnded, $"{kind} has ended by itself");
        }
    }

    private async Task<Outcome> RunAsync(string kind, Func<bool> isOver)
    {
        var ledger = new Ledger(clock);
        var jobs = new RunJobs(cluster, kind);
        await jobs.Routes.PutAsync(kind, RunJobs.ForWorkers with { Lease = Lease });
        var urls = string.Join(',', cluster.Nodes.Select(static node => node.RestUrl));
        using var worker = new OlderWorker(kind, tree, urls, ledger);
        for (var secondMs = clock.NowMs; !isOver(); secondMs += 1_000)
        {
            await clock.WaitAsync(secondMs);
            await jobs.StoreAsync(kind, JobsOfSecond(secondMs + Load.LeadMs), ledger);
        }

        // A job whose outcome was lost would run again later. So its first run does not end the wait.
        var endMs = clock.NowMs + RunClock.PatienceMs;
        while (await jobs.CountAsync(JobState.Succeeded) < ledger.Jobs.Count && clock.NowMs < endMs)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        await clock.WaitAsync(() => ledger.Arrived == ledger.Jobs.Count, endMs - clock.NowMs);
        return new Outcome(kind, ledger, await jobs.CountAsync(JobState.Succeeded), worker.HasEnded);
    }

    private static IEnumerable<(string Id, long TriggerMs)> JobsOfSecond(long firstMs) =>
        from index in Enumerable.Range(0, JobsPerSecond)
        let dueMs = firstMs + (1_000 * index / JobsPerSecond)
        select ($"w{dueMs}", dueMs);

    private sealed record Outcome(string Kind, Ledger Ledger, int DeliveredCount, bool HasEnded);
}
