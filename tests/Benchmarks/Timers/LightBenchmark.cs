using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Load.Workloads;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Measures the cost of ten jobs a second, and then of idle nodes. Each job is created by one REST request,
/// and sent as a webhook a second later. Two builds run side by side, so they see the same machine.</summary>
internal sealed class LightBenchmark(TimerOptions options, TextWriter output)
{
    private const int PerSecond = 10;
    private const int GapMs = 1_000 / PerSecond;
    private const int DelayMs = 1_000;
    private const int SettleMs = 5_000;
    private readonly RunClock _clock = new();

    public static TimerOptions Defaults { get; } =
        new() { Jobs = 0, Seconds = 10, WarmUpSeconds = 30, Systems = ["three", "one"], IsWatched = false };

    /// <summary>Returns whether no build had a failure.</summary>
    public async Task<bool> RunAsync()
    {
        var isGood = true;
        foreach (var nodes in options.Systems.Select(options.For))
        {
            WorkloadResult? older = null;
            var result = await Trial.RunAsync(nodes.Name, nodes, async trial => older = await RunAsync(trial, nodes));
            await output.WriteBuildsAsync(result, older);
            isGood &= result.Problems.Count == 0 && older is not { Problems.Count: > 0 };
        }

        return isGood;
    }

    /// <summary>Measures a started cluster, and returns the result of the older build beside it, if any.</summary>
    private async Task<WorkloadResult?> RunAsync(Trial trial, TimerOptions nodes)
    {
        if (options.OlderSilo is null)
        {
            await MeasureAsync(trial, _clock.NowMs + DelayMs);
            return null;
        }

        var beside = nodes with { Silo = options.OlderSilo, FirstPort = options.FirstPort + 10 };
        return await Trial.RunAsync($"{nodes.Name} of the older build", beside, older =>
        {
            // The jobs of the two builds alternate, so that their threads do not interrupt each other.
            var firstMs = _clock.NowMs + DelayMs;
            return Task.WhenAll(MeasureAsync(trial, firstMs), MeasureAsync(older, firstMs + (GapMs / 2)));
        });
    }

    private async Task MeasureAsync(Trial trial, long firstMs)
    {
        var jobs = new SeededJobs("light", options.MetaBytes, options.Seed);
        var count = PerSecond * (options.WarmUpSeconds + (options.Rounds * options.Seconds));
        using var recipient = new Recipient("127.0.0.1", count);
        await trial.PutRouteAsync(jobs, recipient.Url);
        await Task.WhenAll(
            CreateAsync(trial, jobs, firstMs, count),
            SampleAsync(trial, "ten jobs a second", firstMs + (1_000 * options.WarmUpSeconds)));
        await TriggerWorkloads.FinishAsync(trial.Result, recipient);
        trial.Result.Add("lateness p50, ms", recipient.Lateness.MsAt(50));
        await SampleAsync(trial, "idle", _clock.NowMs + SettleMs);
    }

    private async Task CreateAsync(Trial trial, SeededJobs jobs, long firstMs, int count)
    {
        using var connections = trial.Nodes.Connect(trial.Cluster.Nodes.Count);
        for (var index = 0; index < count; index++)
        {
            await _clock.WaitAsync(firstMs + (index * GapMs));
            var job = jobs.JsonOf(index + 1, SeededJobs.NowMs + DelayMs);
            await trial.Nodes.SendAsync(connections[index % connections.Count], $"POST {jobs.Path}", job);
        }
    }

    private async Task SampleAsync(Trial trial, string load, long fromMs)
    {
        await _clock.WaitAsync(fromMs);
        for (var round = 1; round <= options.Rounds; round++)
        {
            var usage = trial.StartUsage();
            await _clock.WaitAsync(fromMs + (1_000L * round * options.Seconds));
            trial.Result.Add($"{load}: CPU, % of a core", usage.PercentOfCore);
            trial.Result.Add($"{load}: wake-ups/s", usage.WakeUpCount / usage.Seconds);
        }
    }
}
