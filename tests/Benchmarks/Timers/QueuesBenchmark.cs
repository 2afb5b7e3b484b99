using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Schedulers;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Compares creates, timeouts and a workers' backlog with BullMQ and pg-boss, one system at a time. Like
/// them, one node keeps one copy. Three nodes show the price of three copies.</summary>
internal sealed class QueuesBenchmark(TimerOptions options, TextWriter output)
{
    private const string Creates = "creates a second";
    private const string Timeouts = "timeouts a second";
    private const string Backlog = "jobs of a backlog a second";

    /// <summary>The peers run the backlog in each round with a new store, so it is smaller than the timers.</summary>
    private const int BacklogShare = 2;

    private static readonly (string System, string Against, (double, double)? Limits)[] Comparisons =
        [("one", "bullmq", (1.2, 2)), ("one", "pg-boss", null), ("three", "one", null), ("three", "bullmq", null)];

    public static TimerOptions Defaults { get; } =
        new() { Jobs = 100_000, Seconds = 3, WarmUpSeconds = 6, UsesClient = true, IsWatched = false };

    /// <summary>Returns whether no system had a failure. A ratio below its required value is only reported.</summary>
    public async Task<bool> RunAsync()
    {
        var (results, watch) = (new List<WorkloadResult>(), Stopwatch.StartNew());
        foreach (var system in options.Systems)
        {
            results.Add(await MeasureAsync(system));
            await output.WriteLineAsync($"{system}: done after {watch.Elapsed:m\\:ss}");
            await output.WriteResultAsync(results[^1]);
        }

        var ratios =
            from pair in Comparisons
            join result in results on pair.System equals result.Name
            join divisor in results on pair.Against equals divisor.Name
            from figure in (string[])[Creates, Timeouts, Backlog]
            select Ratio.Of(figure, result, divisor, pair.Limits) with { Name = $"{result.Name}: {figure}" };
        var facts = await RunFacts.ReadAsync();
        await output.WriteLineAsync($"\n{SchedulersBenchmark.TableOf(results)}");
        await output.WriteLineAsync($"{Ratio.TableOf(ratios)}\n{facts.Machine}");
        return results.TrueForAll(static result => result.Problems.Count == 0);
    }

    private static void Copy(WorkloadResult from, string figure, WorkloadResult to, string name)
    {
        from.Find(figure)?.Values.ForEach(value => to.Add(name, value));
        to.Problems.AddRange(from.Problems);
        to.Notes.UnionWith(from.Notes);
    }

    private async Task<WorkloadResult> MeasureAsync(string system)
    {
        var isOurs = system is "one" or "three";
        var creates = new WorkloadResult(isOurs ? "client" : system);
        var backlog = new WorkloadResult(isOurs ? "workers-backlog" : $"{system}-backlog");
        var load = options.ToLoad() with { Nodes = options.For(system).Copies, Jobs = options.Jobs / BacklogShare };
        using (var cluster = new Round(load))
        {
            for (var round = 0; round < options.Rounds; round++)
            {
                await cluster.RunAsync(creates);
                await cluster.RunAsync(backlog);
            }
        }

        var timeouts = await new TimeoutsBenchmark(options, TextWriter.Null).MeasureAsync(system);
        var result = new WorkloadResult(system);
        Copy(creates, "jobs/s", result, Creates);
        Copy(timeouts, "timers/s", result, Timeouts);
        Copy(backlog, "jobs/s", result, Backlog);
        return result;
    }
}
