using System.Diagnostics;
using TimeMachine.Benchmarks.Load.Workloads;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Measures a cluster of processes from outside. Each round runs all workloads, so that a noisy minute affects
/// one value of each figure rather than all values of one.</summary>
internal static class LoadBenchmark
{
    private const int WarmUpTriggersPerSecond = 3_000;

    /// <summary>Runs the benchmark and writes its report.</summary>
    /// <returns>The exit status: 1 if a request failed or a job was early or missing.</returns>
    public static async Task<int> RunAsync(LoadOptions options, TextWriter output)
    {
        try
        {
            Directory.CreateDirectory(options.OutputDirectory);
            var report = await MeasureAsync(options, output);
            await output.WriteLineAsync($"\n{report.ToTable()}\nTable, JSON and plots: {options.OutputDirectory}.");
            return report.Workloads.Any(static result => result.Problems.Count > 0) ? 1 : 0;
        }
        catch (Exception error) when (error is HttpRequestException or TimeoutException or IOException
            or TimeMachineException)
        {
            await output.WriteLineAsync($"The benchmark cannot continue: {error.Message}");
            return 1;
        }
    }

    private static async Task<LoadReport> MeasureAsync(LoadOptions options, TextWriter progress)
    {
        var results = new List<WorkloadResult>();
        foreach (var name in options.Workloads.Count > 0 ? options.Workloads : Workload.DefaultNames)
        {
            if (options.Cluster.Count > 0 && Workload.Find(name) is not { NeedsOwnCluster: false })
            {
                await progress.WriteLineAsync($"{name} is left out: it does not work with --cluster");
                continue;
            }

            results.Add(new WorkloadResult(name));
        }

        if (options.WarmUpSeconds > 0)
        {
            // This optimizes the benchmark's own code, which would otherwise count against a cold cluster.
            await RawLimits.PostsAsync(options);
        }

        var report = new LoadReport(await RunFacts.ReadAsync(), options, results);
        var older = options.OlderSilo is null ? null : BuildRatios.OlderOf(report);
        for (var round = 1; round <= options.Rounds; round++)
        {
            await progress.WriteLineAsync($"round {round} of {options.Rounds}");
            await RunRoundAsync(report, round, progress);
            if (older is not null)
            {
                await progress.WriteLineAsync($"round {round} of the older build");
                await RunRoundAsync(older, round, progress);
            }
        }

        if (older is not null)
        {
            await progress.WriteLineAsync($"\n{older.ToTable()}\n{BuildRatios.ToTable(report, older)}");
        }

        return report;
    }

    private static async Task RunRoundAsync(LoadReport report, int round, TextWriter progress)
    {
        using var runner = new Round(report.Options);
        foreach (var result in report.Workloads)
        {
            var watch = Stopwatch.StartNew();
            for (var repeat = 0; repeat < report.Options.Repeats; repeat++)
            {
                await runner.RunAsync(result);
            }

            await progress.WriteLineAsync($"  {result.Name} took {watch.Elapsed.TotalSeconds:F0} s");
            (report with { Options = report.Options with { Rounds = round } }).Save();
        }
    }

    /// <summary>Lets the runtime optimize the code of the nodes and of the benchmark, once for each cluster.</summary>
    /// <param name="target">The cluster.</param>
    /// <param name="next">The result that gets the problems of the warm-up.</param>
    public static async Task WarmUpAsync(Target target, WorkloadResult next)
    {
        var (seconds, result) = (target.Options.WarmUpSeconds, new WorkloadResult("warm-up"));
        if (target.IsWarm || seconds == 0)
        {
            return;
        }

        target.IsWarm = true;
        await RawLimits.LivezAsync(target);
        await CreateWorkloads.CreateAsync(target, RawLimits.Clients, TimeSpan.FromSeconds(seconds / 2.0));
        await TriggerWorkloads.TriggerAsync(
            target, result, WarmUpTriggersPerSecond, WarmUpTriggersPerSecond * seconds / 2);
        next.Problems.AddRange(result.Problems.Select(static problem => $"{problem} during the warm-up"));
    }
}
