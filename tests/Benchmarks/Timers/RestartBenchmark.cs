using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Measures the lateness of routes with spare capacity during a rolling restart. A route without a limit shows
/// what the restart itself costs.</summary>
internal sealed class RestartBenchmark(TimerOptions options, TextWriter output)
{
    private const int Concurrency = 8;
    private const int PerSecond = 25;
    private const long LeadMs = 3_000;

    /// <summary>Jobs are stored for this long a stop and start of each node.</summary>
    private const int RestartSecondsMax = 40;

    private readonly RunClock _clock = new();

    public static TimerOptions Defaults { get; } =
        new() { Jobs = 0, Seconds = 4, WarmUpSeconds = 10, Copies = 3, IsWatched = false, RestartsNodes = true };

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

    private async Task MeasureAsync(Trial trial)
    {
        var seconds = options.WarmUpSeconds + (options.Copies * (RestartSecondsMax + options.Seconds));
        var jobs = new SeededJobs("", options.MetaBytes, options.Seed)
        {
            FirstDueMs = SeededJobs.NowMs + LeadMs,
            SpreadMs = seconds * TimeSpan.MillisecondsPerSecond,
        };
        await using var webhooks = new BusyRoute(jobs with { Name = "webhooks" }, PerSecond * seconds, Concurrency);
        await using var worker = new BusyRoute(jobs with { Name = "worker" }, PerSecond * seconds, Concurrency);
        await using var unlimited = new BusyRoute(jobs with { Name = "unlimited" }, PerSecond * seconds, null);
        await webhooks.StartRecipientAsync(trial);
        await worker.StartWorkerAsync(trial);
        await unlimited.StartRecipientAsync(trial);
        await _clock.WaitAsync(jobs.FirstDueMs + (long)options.WarmUp.TotalMilliseconds);

        var fromMs = SeededJobs.NowMs;
        await RestartAllAsync(trial.Cluster);
        var toMs = SeededJobs.NowMs;

        trial.Result.Add("rolling restart, s", (toMs - fromMs) / 1_000.0);
        trial.Result.ExpectNone(toMs > jobs.FirstDueMs + jobs.SpreadMs ? 1 : 0, "restart has outlasted the jobs");
        foreach (var route in new[] { webhooks, worker, unlimited })
        {
            await route.ReportAsync(trial.Result, fromMs, toMs);
        }
    }

    private async Task RestartAllAsync(ChaosCluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            await node.StopAsync();
            node.StartAgain();
            await ChaosCluster.WaitReadyAsync(node);
            await _clock.WaitAsync(_clock.NowMs + (long)options.Length.TotalMilliseconds);
        }
    }
}
