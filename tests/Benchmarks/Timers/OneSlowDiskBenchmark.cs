using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Measures the lateness on three nodes while the log disk of one is slow, and then its data disk. Each
/// measurement begins with its fault, so it includes the time until the node gives way.</summary>
internal sealed class OneSlowDiskBenchmark(TimerOptions options, TextWriter output)
{
    private const long LeadMs = 4_000;
    private const long HealthPauseMs = 500;

    /// <summary>Its settings make rows leave memory within seconds, as those of jobs that were stored long ago.
    /// </summary>
    public static TimerOptions Defaults { get; } = new()
    {
        Jobs = 0,
        MetaBytes = 2_000,
        Seconds = 20,
        WarmUpSeconds = 9,
        ReadUs = 200_000,
        Copies = 3,
        HasMachines = true,
        IsWatched = false,
        Settings = ["--Checkpoints:AgeSecondsMax=20", "--JobStore:BlockIdleSeconds=1"],
    };

    private long PhaseMs => (long)(options.WarmUp + options.Length).TotalMilliseconds;

    /// <summary>Returns whether this build had no failure.</summary>
    public async Task<bool> RunAsync()
    {
        var result = await Trial.RunAsync("this build", options, MeasureAsync);
        var older = options.OlderSilo is { } silo
            ? await Trial.RunAsync("the older build", options with { Silo = silo }, MeasureAsync)
            : null;
        await output.WriteBuildsAsync(result, older);
        return result.Problems.Count == 0;
    }

    /// <summary>Returns when the health first names a slow disk, in ms since 1970; null if not before a time.</summary>
    private static async Task<long?> AwaitSlowHealthAsync(Trial trial, long endMs)
    {
        var clock = new RunClock();
        while (SeededJobs.NowMs < endMs - HealthPauseMs)
        {
            await clock.WaitAsync(SeededJobs.NowMs + HealthPauseMs);
            var health = await trial.Cluster.Nodes[^1].ReadAsync("/cluster/health") ?? "";
            if (health.Contains("disk_slow", StringComparison.Ordinal))
            {
                return SeededJobs.NowMs;
            }
        }

        return null;
    }

    private async Task MeasureAsync(Trial trial)
    {
        await trial.Cluster.WaitAsync("a share for each node", static view => view.IsComplete
            && view.Nodes.Min(static node => node.LeaderCount) * 4 >= view.VNodes.Count);
        var machine = trial.Cluster.Nodes[0].Machine;
        var beginMs = SeededJobs.NowMs + LeadMs;
        using var ofLog = await StoreAsync(trial, "log", beginMs);
        using var ofData = await StoreAsync(trial, "data", beginMs + PhaseMs);
        await SlowDownAsync(trial, "log disk", ofLog, machine.DelayLogSyncs);
        await SlowDownAsync(trial, "data disk", ofData, delay =>
        {
            machine.DelayReads(delay);
            machine.DelayDataSyncs(delay);
        });
    }

    /// <summary>Stores the jobs of a warm-up, and of the measurement that follows it.</summary>
    private async Task<Arrivals> StoreAsync(Trial trial, string name, long beginMs)
    {
        var jobs = new SeededJobs(name, options.MetaBytes, options.Seed) { FirstDueMs = beginMs, SpreadMs = PhaseMs };
        var arrivals = new Arrivals
        {
            FromMs = beginMs + (long)options.WarmUp.TotalMilliseconds,
            ToMs = beginMs + PhaseMs,
        };
        await trial.PutRouteAsync(jobs, arrivals.Url);
        var fill = new JobFill(trial.Nodes, jobs) { OnStored = arrivals.Awaited.Add };
        await fill.StoreAsync(0, options.WebhooksPerSecond * (options.WarmUpSeconds + options.Seconds));
        return arrivals;
    }

    private async Task SlowDownAsync(Trial trial, string disk, Arrivals arrivals, Action<TimeSpan> setDelay)
    {
        var clock = new RunClock();
        await clock.WaitAsync(arrivals.FromMs);
        setDelay(TimeSpan.FromMicroseconds(options.ReadUs));
        var reportedMs = await AwaitSlowHealthAsync(trial, arrivals.ToMs);
        await clock.WaitAsync(arrivals.ToMs);
        setDelay(TimeSpan.Zero);
        await arrivals.ReportAsync(trial, $"{disk}: ");
        trial.Result.Add($"{disk}: worst lateness, ms", arrivals.Lateness.MsAt(100));
        trial.Result.Notes.Add(reportedMs is null
            ? $"the health has not reported the {disk}"
            : $"the health has reported the {disk} after {reportedMs - arrivals.FromMs} ms");
    }
}
