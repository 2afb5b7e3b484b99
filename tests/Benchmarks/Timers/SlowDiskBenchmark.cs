using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Measures cancels, and their effect on another database, while each read of a job store is slow.</summary>
internal sealed class SlowDiskBenchmark(TimerOptions options, TextWriter output)
{
    private const long LeadMs = 3_000;

    public static TimerOptions Defaults { get; } =
        new() { Jobs = 1_000_000, MetaBytes = 2_000, Seconds = 20, WarmUpSeconds = 10, HasMachines = true };

    /// <summary>Returns whether this build had no failure.</summary>
    public async Task<bool> RunAsync()
    {
        var result = await Trial.RunAsync("this build", options, MeasureAsync);
        await output.WriteResultAsync(result);
        if (options.OlderSilo is { } silo)
        {
            var older = await Trial.RunAsync("the older build", options with { Silo = silo }, MeasureAsync);
            await output.WriteResultAsync(older);
            await output.WriteRatiosAsync(result, older);
        }

        return result.Problems.Count == 0;
    }

    private async Task MeasureAsync(Trial trial)
    {
        var jobs = new SeededJobs("waiting", options.MetaBytes, options.Seed);
        var old = new OldJobs(trial.Nodes, jobs, options.Jobs);
        await OldJobs.WarmUpAsync(trial, options);
        await trial.PutRouteAsync(jobs);
        await trial.FillAsync(jobs, options.Jobs);
        trial.Cluster.Nodes[0].Machine.DelayReads(TimeSpan.FromMicroseconds(options.ReadUs));
        var reads = await StoreReads.ReadAsync(trial);

        // Full speed comes last, because it is more likely to end a node.
        await MeasureLatenessAsync(trial, old);
        var callers = new Callers(trial.Nodes, options.Connections);
        trial.Result.Add("cancels/s", await callers.RepeatAsync(options.Length, old.CancelAsync, old.LeftCount));
        await reads.ReportSinceAsync(trial);
    }

    private async Task MeasureLatenessAsync(Trial trial, OldJobs old)
    {
        using var arrivals = new Arrivals();
        using var connections = trial.Nodes.Connect(options.Connections);
        var seconds = options.WarmUpSeconds + options.Seconds;
        var others = new SeededJobs("webhooks", MetaBytes: 100, options.Seed)
        {
            Database = "other",
            FirstDueMs = SeededJobs.NowMs + LeadMs,
            SpreadMs = seconds * TimeSpan.MillisecondsPerSecond,
        };
        await trial.PutRouteAsync(others, arrivals.Url);
        var fill = new JobFill(trial.Nodes, others) { OnStored = arrivals.Awaited.Add };
        await fill.StoreAsync(0, options.WebhooksPerSecond * seconds);

        // Half of the warm-up has only webhooks, and the other half also has cancels.
        await new RunClock().WaitAsync(others.FirstDueMs + (long)(options.WarmUp / 2).TotalMilliseconds);
        arrivals.FromMs = SeededJobs.NowMs + (long)(options.WarmUp / 2).TotalMilliseconds;
        try
        {
            var length = (options.WarmUp / 2) + options.Length;
            var load = await Loops.OpenAsync(connections, length, options.CancelsPerSecond, old.CancelAsync);
            trial.Result.Add($"cancels/s of {options.CancelsPerSecond} offered", load.PerSecond);
        }
        finally
        {
            await arrivals.ReportAsync(trial);
        }
    }
}
