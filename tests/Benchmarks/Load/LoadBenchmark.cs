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
            var report = await MeasureAsync(options, output);
            await output.WriteLineAsync($"\n{report.ToTable()}\nTable, JSON and plots: {options.OutputDirectory}.");
            return report.Workloads.Any(static result => result.Problems.Count > 0) ? 1 : 0;
        }
        catch (Exception error) when (error is HttpRequestException or TimeoutException)
        {
            await output.WriteLineAsync($"The benchmark cannot continue: {error.Message}");
            return 1;
        }
    }

    private static async Task<LoadReport> MeasureAsync(LoadOptions options, TextWriter progress)
    {
        var runs = new List<(Workload Workload, WorkloadResult Result)>();
        foreach (var name in options.Workloads.Count > 0 ? options.Workloads : Workload.DefaultNames)
        {
            var workload = Workload.Find(name)!;
            if (workload.NeedsOwnCluster && options.Cluster.Count > 0)
            {
                await progress.WriteLineAsync($"{name} is left out: it does not work with --cluster");
                continue;
            }

            runs.Add((workload, new WorkloadResult(name)));
        }

        var report = new LoadReport(await RunFacts.ReadAsync(), options, runs.ConvertAll(static run => run.Result));
        for (var round = 1; round <= options.Rounds; round++)
        {
            await progress.WriteLineAsync($"round {round} of {options.Rounds}");
            using var target = await Target.StartAsync(options);
            await RunRoundAsync(target, runs, progress);
            (report with { Options = options with { Rounds = round } }).Save();
        }

        return report;
    }

    private static async Task RunRoundAsync(
        Target target, List<(Workload Workload, WorkloadResult Result)> runs, TextWriter progress)
    {
        // Fails at once if a node cannot be reached.
        await NodeCosts.ReadAsync(target);
        var nowhere = new UriBuilder(Uri.UriSchemeHttp, target.Options.Listen).Uri;
        await target.PutRouteAsync(JobText.LaterRoute, nowhere, isPaused: true);
        var isWarm = target.Options.WarmUpSeconds == 0;
        foreach (var (workload, result) in runs)
        {
            if (!isWarm && workload.Name != Workload.Idle)
            {
                await progress.WriteLineAsync("  warm-up");
                result.Problems.AddRange(await WarmUpAsync(target));
                isWarm = true;
            }

            await progress.WriteLineAsync($"  {workload.Name}");
            await workload.RunAsync(target, result);
        }
    }

    /// <summary>Lets the runtime optimize the code of the nodes and of the benchmark.</summary>
    /// <returns>The problems that occurred.</returns>
    private static async Task<List<string>> WarmUpAsync(Target target)
    {
        var (seconds, result) = (target.Options.WarmUpSeconds, new WorkloadResult("warm-up"));
        await RawLimits.LivezAsync(target);
        await CreateWorkloads.CreateAsync(target, RawLimits.Clients, TimeSpan.FromSeconds(seconds / 2.0));
        await TriggerWorkloads.TriggerAsync(
            target, result, WarmUpTriggersPerSecond, WarmUpTriggersPerSecond * seconds / 2);
        return result.Problems.ConvertAll(static problem => $"{problem} during the warm-up");
    }
}
