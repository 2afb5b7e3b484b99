using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Compares reads and cancels on a node with few jobs, and on another with many.</summary>
internal sealed class GrowthBenchmark(TimerOptions options, TextWriter output)
{
    public static TimerOptions Defaults { get; } = new() { Jobs = 10_000_000, Seconds = 10 };

    /// <summary>Returns whether this build had no failure.</summary>
    public async Task<bool> RunAsync()
    {
        var isGood = await CompareAsync("this build", options);
        if (options.OlderSilo is { } silo)
        {
            await CompareAsync("the older build", options with { Silo = silo });
        }

        return isGood;
    }

    private async Task<bool> CompareAsync(string name, TimerOptions build)
    {
        var small = await RunAsync(name, build, options.SmallJobs);
        var large = await RunAsync(name, build, options.Jobs);
        await output.WriteRatiosAsync(large, small);
        return small.Problems.Count + large.Problems.Count == 0;
    }

    private async Task<WorkloadResult> RunAsync(string name, TimerOptions build, int count)
    {
        var result = await Trial.RunAsync($"{name} with {count:N0} jobs", build, trial => MeasureAsync(trial, count));
        await output.WriteResultAsync(result);
        return result;
    }

    private async Task MeasureAsync(Trial trial, int count)
    {
        var jobs = new SeededJobs("waiting", options.MetaBytes, options.Seed);
        var old = new OldJobs(trial.Nodes, jobs, count);
        var callers = new Callers(trial.Nodes, options.Connections);
        await OldJobs.WarmUpAsync(trial, options);
        await trial.PutRouteAsync(jobs);
        await trial.FillAsync(jobs, count);

        // The first warm-up has not read the disk.
        await callers.RepeatAsync(options.WarmUp / 4, old.ReadAsync);
        trial.Result.Add("reads/s just after the fill", await callers.RepeatAsync(options.Length, old.ReadAsync));
        await trial.RestAsync();
        var reads = await StoreReads.ReadAsync(trial);
        var cancelsMax = old.LeftCount / options.Rounds;
        await trial.AddRoundsAsync("reads/s", () => callers.RepeatAsync(options.Length, old.ReadAsync));
        await trial.AddRoundsAsync("cancels/s", () => callers.RepeatAsync(options.Length, old.CancelAsync, cancelsMax));
        await reads.ReportSinceAsync(trial);
    }
}
