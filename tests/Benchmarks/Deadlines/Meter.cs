using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Schedulers;

namespace TimeMachine.Benchmarks.Deadlines;

/// <summary>Measures the silos and the store of one product, and prints each figure as soon as it is known.</summary>
internal sealed class Meter(Silos silos, IStore store, WorkloadResult result, TextWriter output)
{
    /// <summary>The end of the name of each figure that is compared with Orleans' reminders.</summary>
    public const string Cpu = ": CPU, ms";

    private const double RestPercentMax = 25;
    private static readonly TimeSpan RestWaitMax = TimeSpan.FromSeconds(30);
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    public WorkloadResult Result => result;

    public void Say(string text) =>
        output.WriteLine($"{result.Name}, after {_watch.Elapsed.TotalSeconds:F0} s: {text}");

    public void Add(string figure, double value)
    {
        result.AddUnbounded(figure, value);
        Say($"{figure} = {Rows.TextOf(value)}");
    }

    /// <summary>Adds the CPU of each operation of a step.</summary>
    /// <param name="step">Returns its number of operations.</param>
    public async Task AddCpuAsync(string name, Func<Task<long>> step)
    {
        var ofSilos = new ProcessUsage(() => silos.ProcessIds);
        var ofStore = new ProcessUsage(() => store.ProcessIds);
        var count = await step();
        var silosMs = 1_000 * ofSilos.CpuSeconds / count;
        var storeMs = 1_000 * ofStore.CpuSeconds / count;
        Add(name + Cpu, silosMs + storeMs);
        Say($"of which the silos used {Rows.TextOf(silosMs)}, and the store {Rows.TextOf(storeMs)}");
    }

    /// <summary>Waits until the work of the fill and the start has ended, and then adds the CPU and the memory.
    /// </summary>
    public async Task AddRestAsync()
    {
        var waited = Stopwatch.StartNew();
        double percent;
        do
        {
            var usage = new ProcessUsage(() => silos.ProcessIds.Concat(store.ProcessIds));
            await Task.Delay(TimeSpan.FromSeconds(2));
            percent = usage.PercentOfCore;
        }
        while (percent > RestPercentMax && waited.Elapsed < RestWaitMax);

        Add("at rest: CPU, % of a core", percent);
        Add("at rest: memory of both silos, MiB", new ProcessUsage(() => silos.ProcessIds).MemoryMib);
        Add("at rest: memory of the store, MiB", new ProcessUsage(() => store.ProcessIds).MemoryMib);
    }
}
