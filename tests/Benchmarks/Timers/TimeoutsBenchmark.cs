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
            results.Add(await MeasureAsync(system));
        }

        foreach (var other in results.Skip(1))
        {
            await output.WriteRatiosAsync(results[0], other);
        }

        return results.TrueForAll(static result => result.Problems.Count == 0);
    }

    public Task<WorkloadResult> MeasureAsync(string system) =>
        system is "one" or "three" ? RunNodesAsync(options.For(system)) : RunPeerAsync(system);

    private async Task<WorkloadResult> RunNodesAsync(TimerOptions nodes)
    {
        var result = await Trial.RunAsync(nodes.Name, nodes, MeasureAsync);
        WorkloadResult? older = null;
        if (options.OlderSilo is { } silo)
        {
            older = await Trial.RunAsync($"{nodes.Name} of the older build", nodes with { Silo = silo }, MeasureAsync);
        }

        await output.WriteBuildsAsync(result, older);
        return result;
    }

    private async Task<WorkloadResult> RunPeerAsync(string system)
    {
        var result = new WorkloadResult(system);
        var peer = new Peer(system, system, options.Connections) { TimeoutMetaBytes = options.MetaBytes };
        for (var round = 0; round < options.Rounds; round++)
        {
            await peer.RunAsync(options.ToLoad(), result);
        }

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
        var costs = new OperationCosts(trial, options, jobs, mix);
        if (options.Operations > 0)
        {
            await costs.StoreBacklogsAsync();
        }

        await trial.PutRouteAsync(jobs, arrivals.Url);
        await trial.FillAsync(jobs, options.Jobs);
        await callers.RepeatAsync(options.WarmUp, mix.StepAsync);
        trial.Result.Add("timers/s just after the fill", await callers.RepeatAsync(options.Length, mix.StepAsync));

        // The second warm-up lets the mix's own checkpoints begin again.
        await trial.RestAsync();
        await callers.RepeatAsync(options.WarmUp, mix.StepAsync);

        var reads = await StoreReads.ReadAsync(trial);
        arrivals.FromMs = SeededJobs.NowMs;
        await trial.AddRoundsAsync("timers/s", () => callers.RepeatAsync(options.Length, mix.StepAsync));
        arrivals.ToMs = SeededJobs.NowMs;
        await reads.ReportSinceAsync(trial);
        await arrivals.ReportAsync(trial);
        trial.Result.Add("p99 of old timers, ms", arrivals.OtherLateness.MsAt(99));
        if (options.Operations > 0)
        {
            await costs.MeasureAsync();
        }
    }
}
