using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Compares the lateness of webhooks beside a large store: with the default period of scrubs, and with a
/// period that is as long as the measurement.</summary>
internal sealed class ScrubBenchmark(TimerOptions options, TextWriter output)
{
    private const int WebhooksPerSecond = 200;

    public static TimerOptions Defaults { get; } = new() { Jobs = 5_000_000, Seconds = 600 };

    private int PeriodMinutes => (int)Math.Ceiling(options.Length.TotalMinutes);

    private long PeriodMs => PeriodMinutes * TimeSpan.MillisecondsPerMinute;

    /// <summary>Returns whether there was no failure.</summary>
    public async Task<bool> RunAsync()
    {
        var usual = await Trial.RunAsync("the default scrub", options, MeasureAsync);
        await output.WriteResultAsync(usual);
        var fastOptions = options with { Settings = [$"--JobStore:ScrubMinutes={PeriodMinutes}"] };
        var fast = await Trial.RunAsync($"a scrub in {PeriodMinutes} min", fastOptions, MeasureFastAsync);
        await output.WriteResultAsync(fast);
        await output.WriteRatiosAsync(fast, usual);
        return usual.Problems.Count + fast.Problems.Count == 0;
    }

    private async Task MeasureFastAsync(Trial trial)
    {
        await MeasureAsync(trial);
        var metrics = await trial.Cluster.Nodes[0].ReadAsync("/metrics") ?? "";
        var ageSeconds = StoreReads.Sum([.. metrics.Split('\n')], "timemachine_scrub_age_seconds");
        trial.Result.Add("age of the last scrub, s", ageSeconds);
        var hasEnded = ageSeconds * TimeSpan.MillisecondsPerSecond <= PeriodMs * 1.1;
        trial.Result.ExpectNone(hasEnded ? 0 : 1, "scrub has not ended within its period");
    }

    private async Task MeasureAsync(Trial trial)
    {
        var jobs = new SeededJobs("waiting", options.MetaBytes, options.Seed);
        await trial.PutRouteAsync(jobs);
        await trial.FillAsync(jobs, options.Jobs);
        await trial.RestAsync();

        // One period later, each scrub that runs has begun on the full store.
        using var arrivals = new Arrivals { FromMs = SeededJobs.NowMs + PeriodMs };
        var warmUpMs = Math.Min(PeriodMs / 2, (long)options.WarmUp.TotalMilliseconds);
        var others = new SeededJobs("webhooks", MetaBytes: 100, options.Seed)
        {
            Database = "other",
            FirstDueMs = arrivals.FromMs - warmUpMs,
            SpreadMs = warmUpMs + PeriodMs,
        };
        await trial.PutRouteAsync(others, arrivals.Url);
        var fill = new JobFill(trial.Nodes, others) { OnStored = arrivals.Awaited.Add };
        await fill.StoreAsync(0, (int)(WebhooksPerSecond * others.SpreadMs / TimeSpan.MillisecondsPerSecond));
        await new RunClock().WaitAsync(others.FirstDueMs + others.SpreadMs);
        await arrivals.ReportAsync(trial);
    }
}
