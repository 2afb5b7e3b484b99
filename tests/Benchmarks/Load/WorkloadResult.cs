using System.Text.Json.Serialization;

namespace TimeMachine.Benchmarks.Load;

/// <summary>The figures of one workload, over all rounds.</summary>
internal sealed class WorkloadResult(string name)
{
    public string Name => name;

    public List<Figure> Figures { get; } = [];

    /// <summary>Broken promises and failed requests. Any of them makes the benchmark fail.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Remarks for the reader, such as the version of a peer or the reason why it was skipped.</summary>
    public SortedSet<string> Notes { get; } = new(StringComparer.Ordinal);

    /// <summary>The latencies, or the lateness, of all rounds together.</summary>
    [JsonIgnore]
    public Latencies Times { get; } = new();

    public Figure? Find(string figure) => Figures.Find(known => known.Name == figure);

    /// <summary>Returns NaN for a figure that was not measured.</summary>
    public double MedianOf(string figure) => Find(figure)?.Median ?? double.NaN;

    /// <summary>Adds the value of a round. A value that could not be measured is left out.</summary>
    public void Add(string figure, double value)
    {
        if (double.IsFinite(value))
        {
            AddUnbounded(figure, value);
        }
    }

    /// <summary>Adds the value of a round even if it is infinite, like the lateness of a job that never ran.</summary>
    public void AddUnbounded(string figure, double value)
    {
        if (Find(figure) is { } found)
        {
            found.Values.Add(value);
        }
        else
        {
            Figures.Add(new Figure(figure, [value]));
        }
    }

    /// <summary>Adds a raw limit of the machine, and the ratio of a rate to it.</summary>
    public void AddRatio(double perSecond, string limit, double limitPerSecond)
    {
        Add($"{limit}/s", limitPerSecond);
        Add($"ratio to {limit}", perSecond / limitPerSecond);
    }

    public void AddTimes(Latencies times)
    {
        Times.Add(times);
        Add("p50, ms", times.MsAt(50));
        Add("p99, ms", times.MsAt(99));
        Add("p99.9, ms", times.MsAt(99.9));
    }

    public void AddCosts(NodeCosts costs, long jobCount)
    {
        Add("CPU per job, us", costs.CpuSeconds * TimeSpan.MicrosecondsPerSecond / jobCount);
        Add("syncs per job", costs.Syncs / jobCount);
        Add("context switches per job", costs.Switches / jobCount);
        Add("allocated bytes per job", costs.AllocatedBytes / jobCount);
        Add("GC pauses per job, us", costs.PauseSeconds * TimeSpan.MicrosecondsPerSecond / jobCount);
        AddEvents(costs);
    }

    public void AddEvents(NodeCosts costs)
    {
        foreach (var (figure, growth) in costs.Events)
        {
            Add(figure, growth);
        }
    }

    public void AddMemory(NodeCosts costs) =>
        Add("memory of the largest node, MiB", costs.ResidentBytesMax / (1 << 20));

    /// <summary>Adds a problem unless the count is 0.</summary>
    public void ExpectNone(long count, string what)
    {
        if (count != 0)
        {
            Problems.Add($"{count} {what}");
        }
    }
}
