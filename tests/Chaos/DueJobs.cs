using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>Jobs of one collection that are due together, and what their recipient saw.</summary>
internal sealed class DueJobs(RunClock clock, RunJobs calls, Report report)
{
    // Longer than any backoff or hold: a slow machine may take longer, as long as requests keep coming.
    private const int NothingMsMax = 900_000;
    private const int LookMs = 500;

    /// <summary>The jobs.</summary>
    public Ledger Ledger { get; } = new(clock);

    /// <summary>Stores jobs of a route that are all due at the same time, soon after.</summary>
    /// <param name="route">The route.</param>
    /// <param name="kind">The first letter of their ids.</param>
    /// <param name="count">How many.</param>
    /// <param name="leadMs">How much later they are due, in ms.</param>
    public async Task StoreAsync(string route, char kind, int count, int leadMs = 0)
    {
        var dueMs = clock.NowMs + leadMs + Load.StoreMsOf(count);
        await calls.StoreAsync(
            route, Enumerable.Range(0, count).Select(i => (RunJobs.NameOf(kind, i), dueMs)), Ledger);
    }

    /// <summary>Waits until all are delivered, or nothing has come for a long time.</summary>
    public async Task WaitAsync()
    {
        for (var last = -1L; Ledger.Arrived < Ledger.Jobs.Count && Ledger.Requests > last;)
        {
            last = Ledger.Requests;
            await clock.WaitAsync(() => Ledger.Arrived == Ledger.Jobs.Count || Ledger.Requests > last, NothingMsMax);
        }

        await Task.Delay(ChaosRun.AftermathMs);
    }

    /// <summary>Requires that each was accepted once, and that the cluster knows it. Only a claim that was taken over
    /// from a previous leader may be sent again, or end as unknown if its route sends at most once.</summary>
    public async Task JudgeAsync()
    {
        await WaitForOutcomesAsync();
        var repeats = Ledger.RepeatedIds.Count();
        var (delivered, dead, unknown) =
            (await calls.CountAsync(JobState.Succeeded), await calls.CountAsync(JobState.Dead),
                await calls.CountAsync(JobState.Unknown));
        report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"{Ledger.Arrived:N0} of {Ledger.Jobs.Count:N0} jobs came, {repeats:N0} requests were repeats; delivered "
            + $"{delivered:N0}, dead {dead:N0}, unknown {unknown:N0}; {Lateness.Of(Ledger.Jobs)}"));
        report.Require(Ledger.Arrived + unknown >= Ledger.Jobs.Count, "jobs did not come");
        await Repeats.AfterLostLeader.JudgeAsync(calls.Jobs, Ledger.RepeatedIds, report);
        report.Require(
            await calls.Jobs.ListAsync(new() { State = JobState.Unknown })
                .AllAsync(static job => job.LastAttempt?.Error == Repeats.LeaderLost),
            "jobs are unknown although their leader stayed");
        report.Require(delivered + unknown == Ledger.Jobs.Count, "not all jobs are delivered");
        report.Require(dead == 0, "jobs are dead");
        report.Require(!Ledger.Jobs.Any(Verdict.IsEarly), "jobs came early");
    }

    /// <summary>A job's outcome is stored after its recipient has responded, and perhaps after an election.</summary>
    private async Task WaitForOutcomesAsync()
    {
        var untilMs = clock.NowMs + RunClock.PatienceMs;
        while (await CountEndedAsync() < Ledger.Jobs.Count && clock.NowMs < untilMs)
        {
            await Task.Delay(LookMs);
        }
    }

    private async Task<int> CountEndedAsync() => await calls.CountAsync(JobState.Succeeded)
        + await calls.CountAsync(JobState.Dead) + await calls.CountAsync(JobState.Unknown);
}
