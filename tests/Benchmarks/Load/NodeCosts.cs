using System.Diagnostics;
using System.Globalization;

namespace TimeMachine.Benchmarks.Load;

/// <summary>The resources that all nodes have used together. NaN stands for a value that is not available.</summary>
/// <param name="CpuSeconds">User and system time.</param>
/// <param name="Syncs">Syncs of the nodes' logs.</param>
/// <param name="Threads">The context switches of each present thread; only for the own cluster, on Linux.</param>
/// <param name="AllocatedBytes">Bytes allocated on the managed heap.</param>
/// <param name="ResidentBytesMax">The present resident memory of the largest node.</param>
internal sealed record NodeCosts(
    double CpuSeconds, double Syncs, Dictionary<string, double> Threads, double AllocatedBytes, double ResidentBytesMax)
{
    private const string Runtime = "system_runtime_dotnet_";

    /// <summary>The time for which garbage collections have stopped the nodes.</summary>
    public double PauseSeconds { get; init; }

    /// <summary>The REST requests. One that gathers many calls counts once.</summary>
    public double Requests { get; init; }

    /// <summary>The counters of events that can delay jobs, by the names of their figures.</summary>
    public Dictionary<string, double> Events { get; init; } = [];

    /// <summary>The context switches of all threads, without those that have ended.</summary>
    public double Switches => Threads.Count > 0 ? Threads.Values.Sum() : double.NaN;

    /// <summary>Reads the costs since the nodes started.</summary>
    public static async Task<NodeCosts> ReadAsync(Target target)
    {
        var nodes = await Task.WhenAll(target.Urls.Select(target.ReadMetricsAsync));
        return new NodeCosts(
            nodes.Sum(static lines => Sum(lines, Runtime + "process_cpu_time_total")),
            nodes.Sum(static lines => Sum(lines, "timemachine_log_syncs_total")),
            target.Own is { } own && OperatingSystem.IsLinux()
                ? own.Nodes.SelectMany(static node => Directory.GetDirectories($"/proc/{node.ProcessId}/task"))
                    .ToDictionary(static thread => thread, SwitchesOf)
                : [],
            nodes.Sum(static lines => Sum(lines, Runtime + "gc_heap_total_allocated_total")),
            nodes.Max(static lines => Sum(lines, Runtime + "process_memory_working_set")))
        {
            PauseSeconds = nodes.Sum(static lines => Sum(lines, Runtime + "gc_pause_time_total")),
            Requests = nodes.Sum(static lines => ByLabel(lines, "timemachine_request_seconds_count").Sum(
                static operation => operation.Sum) - Sum(lines, "timemachine_gathered_calls_total")),
            Events = EventsOf(target, [.. nodes.SelectMany(static lines => lines)]),
        };
    }

    /// <summary>Waits until no node has entries to apply. Nodes sample that number twice a second, so the result may
    /// be 500 ms too high.</summary>
    public static async Task<TimeSpan> MeasureApplyLagAsync(Target target)
    {
        var watch = Stopwatch.StartNew();
        await Task.WhenAll(target.Urls.Select(async node =>
        {
            while (Sum(await target.ReadMetricsAsync(node), "timemachine_unapplied_entries") > 0)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50));
            }
        })).WaitAsync(Loops.Patience);
        return watch.Elapsed;
    }

    /// <summary>Returns the costs since an earlier reading.</summary>
    public NodeCosts Since(NodeCosts earlier) => new(
        CpuSeconds - earlier.CpuSeconds,
        Syncs - earlier.Syncs,
        Threads.ToDictionary(
            static thread => thread.Key,
            thread => Math.Max(0, thread.Value - earlier.Threads.GetValueOrDefault(thread.Key))),
        AllocatedBytes - earlier.AllocatedBytes,
        ResidentBytesMax)
    {
        PauseSeconds = PauseSeconds - earlier.PauseSeconds,
        Requests = Requests - earlier.Requests,
        Events = Events.ToDictionary(
            static counter => counter.Key, counter => counter.Value - earlier.Events.GetValueOrDefault(counter.Key)),
    };

    /// <summary>Adds up the lines of a metric for each value of its first label.</summary>
    public static IEnumerable<(string Label, double Sum)> ByLabel(string[] lines, string metric) =>
        from line in lines
        where line.StartsWith(metric + "{", StringComparison.Ordinal)
        group line by line.Split('"')[1] into series
        orderby series.Key
        select (series.Key, Sum([.. series], metric));

    private static Dictionary<string, double> EventsOf(Target target, string[] lines)
    {
        (string, double)[] events =
        [
            ("checkpoints", target.Stores?.CheckpointCount ?? double.NaN),
            ("merges", target.Stores?.MergeCount ?? double.NaN),
            .. ByLabel(lines, Runtime + "gc_collections_total").Select(static one => ($"GCs of {one.Label}", one.Sum)),
            ("GC pauses, ms", 1_000 * Sum(lines, Runtime + "gc_pause_time_total")),
            ("compiling, ms", 1_000 * Sum(lines, Runtime + "jit_compilation_time_total")),
            .. ByLabel(lines, "timemachine_slow_turns_total")
                .Select(static one => ($"slow turns: {one.Label}", one.Sum)),
            .. ByLabel(lines, "timemachine_slow_turn_seconds_total")
                .Select(static one => ($"slow turns: {one.Label}, ms", 1_000 * one.Sum)),
            ("slow syncs", Sum(lines, "timemachine_slow_syncs_total")),
            ("slow syncs, ms", 1_000 * Sum(lines, "timemachine_slow_sync_seconds_total")),
            ("benchmark's CPU, ms", Environment.CpuUsage.TotalTime.TotalMilliseconds),
            ("benchmark's GC pauses, ms", GC.GetTotalPauseDuration().TotalMilliseconds),
        ];
        return events.ToDictionary();
    }

    private static double Sum(string[] lines, string prefix) => lines
        .Where(line => line.StartsWith(prefix, StringComparison.Ordinal))
        .Select(static line => double.Parse(line.Split(' ', '\t')[^1], CultureInfo.InvariantCulture))
        .DefaultIfEmpty(double.NaN)
        .Sum();

    private static double SwitchesOf(string thread)
    {
        try
        {
            var lines = File.ReadAllLines(Path.Combine(thread, "status"));
            return Sum(lines, "voluntary_ctxt_switches") + Sum(lines, "nonvoluntary_ctxt_switches");
        }
        catch (IOException)
        {
            // The thread has just ended.
            return 0;
        }
    }
}
