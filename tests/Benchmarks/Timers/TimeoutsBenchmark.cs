using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Load.Goals;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Runs the <see cref="TimeoutMix"/> on a filled store of each system, one system at a time.</summary>
internal sealed class TimeoutsBenchmark(TimerOptions options, TextWriter output)
{
    public static TimerOptions Defaults { get; } = new() { Jobs = 5_000_000, LimitMib = 512, Seconds = 60 };

    /// <summary>Returns whether no system but the older build had a failure.</summary>
    public async Task<bool> RunAsync()
    {
        var results = new List<WorkloadResult>();
        foreach (var system in options.Systems)
        {
            results.Add(system switch
            {
                "one" => await RunNodesAsync("one copy", options),
                "three" => await RunNodesAsync("three copies", options with { Copies = 3 }),
                _ => await RunPeerAsync(system),
            });
        }

        foreach (var other in results.Skip(1))
        {
            await output.WriteRatiosAsync(results[0], other);
        }

        return results.TrueForAll(static result => result.Problems.Count == 0);
    }

    private async Task<WorkloadResult> RunNodesAsync(string name, TimerOptions nodes)
    {
        var result = await Trial.RunAsync(name, nodes, MeasureAsync);
        await output.WriteResultAsync(result);
        if (options.OlderSilo is { } silo)
        {
            var older = await Trial.RunAsync($"{name} of the older build", nodes with { Silo = silo }, MeasureAsync);
            await output.WriteResultAsync(older);
            await output.WriteRatiosAsync(result, older);
        }

        return result;
    }

    private async Task<WorkloadResult> RunPeerAsync(string system)
    {
        var result = new WorkloadResult(system);
        var peer = new Peer(system, system, options.Connections) { TimeoutMetaBytes = options.MetaBytes };
        var load = new LoadOptions
        {
            Jobs = options.Jobs,
            Seconds = options.Seconds,
            WarmUpSeconds = options.WarmUpSeconds,
            FirstPort = options.FirstPort,
        };
        await peer.RunAsync(load, result);
        await output.WriteResultAsync(result);
        return result;
    }

    private async Task MeasureAsync(Trial trial)
    {
        // The day begins now, so some of the stored timers fire during the measurement, and are read from the disk.
        var jobs = new SeededJobs("timeouts", options.MetaBytes, options.Seed) { FirstDueMs = SeededJobs.NowMs };
        using var arrivals = new Arrivals();
        var mix = new TimeoutMix(trial, options, jobs, arrivals.Awaited);
        var callers = new Callers(trial.Nodes, options.Connections);
        await trial.PutRouteAsync(jobs, arrivals.Url);
        await trial.FillAsync(jobs, options.Jobs);
        await callers.RepeatAsync(options.WarmUp, mix.StepAsync);

        var reads = await StoreReads.ReadAsync(trial);
        arrivals.FromMs = SeededJobs.NowMs;
        trial.Result.Add("timers/s", await callers.RepeatAsync(options.Length, mix.StepAsync));
        arrivals.ToMs = SeededJobs.NowMs;
        await reads.ReportSinceAsync(trial);
        await arrivals.ReportAsync(trial);
        trial.Result.Add("p99 of old timers, ms", arrivals.OtherLateness.MsAt(99));
    }
}
