using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Measures how soon three nodes serve again after all were killed. The builds take turns, and each round has
/// a new cluster.</summary>
internal sealed class KilledClusterBenchmark(TimerOptions options, TextWriter output)
{
    public static TimerOptions Defaults { get; } =
        new() { Jobs = 10_000, Seconds = 1, Rounds = 3, Copies = 3, IsWatched = false, RestartsNodes = true };

    /// <summary>Returns whether this build had no failure.</summary>
    public async Task<bool> RunAsync()
    {
        var result = new WorkloadResult("this build");
        var older = new WorkloadResult("the older build");
        for (var round = 0; round < options.Rounds; round++)
        {
            await AddRoundAsync(result, options.Silo);
            if (options.OlderSilo is { } silo)
            {
                await AddRoundAsync(older, silo);
            }
        }

        await output.WriteBuildsAsync(result, options.OlderSilo is null ? null : older);
        return result.Problems.Count == 0;
    }

    private static async Task<bool> IsAnyReadyAsync(ChaosCluster cluster) =>
        (await Task.WhenAll(cluster.Nodes.Select(static node => node.ReadAsync("/readyz"))))
        .Any(static body => body is not null);

    private async Task AddRoundAsync(WorkloadResult result, string? silo)
    {
        var build = options with { Silo = silo };
        var round = await Trial.RunAsync(result.Name, build, trial => MeasureAsync(trial, result));
        result.Problems.AddRange(round.Problems);
    }

    private async Task MeasureAsync(Trial trial, WorkloadResult result)
    {
        var cluster = trial.Cluster;
        var jobs = new SeededJobs("timers", options.MetaBytes, options.Seed);
        await trial.PutRouteAsync(jobs);
        await trial.FillAsync(jobs, options.Jobs);
        await Task.WhenAll(cluster.Nodes.Select(static node => node.KillAndStopAsync()));

        var watch = Stopwatch.StartNew();
        foreach (var node in cluster.Nodes)
        {
            node.StartAgain();
        }

        var usage = trial.StartUsage();
        await ChaosCluster.WaitUntilAsync("a ready node", () => IsAnyReadyAsync(cluster));

        // A count needs a leader of each vnode.
        var count = await cluster.Client.CountAsync(new JobSearch(), jobs.Database);
        var create = new RestRequest(HttpMethod.Post, jobs.Path) { Json = jobs.JsonOf(options.Jobs) };
        await cluster.Client.SendAsync(create);
        result.Add("serves again, s", watch.Elapsed.TotalSeconds);
        result.ExpectNone(options.Jobs - count.Total, "jobs are missing");

        await cluster.WaitReadyAsync();
        result.Add("all nodes are ready, s", watch.Elapsed.TotalSeconds);
        result.Add("CPU, s", usage.CpuSeconds);
    }
}
