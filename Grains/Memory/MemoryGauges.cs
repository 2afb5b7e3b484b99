using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace TimeMachine.Grains.Memory;

/// <summary>Exports the budget and the use of each part of a node's memory.</summary>
public sealed class MemoryGauges(MemoryBudget budget)
{
    private readonly ConcurrentDictionary<MemoryPart, Func<long>> _uses = new();
    private readonly ConcurrentDictionary<MemoryPart, Func<long>> _limits = new();

    /// <summary>Sets the function that returns a part's bytes. Any thread may call that function.</summary>
    public void Observe(MemoryPart part, Func<long> use) => _uses[part] = use;

    /// <summary>The same for a part that borrows memory, so that its limit varies.</summary>
    public void Observe(MemoryPart part, Func<long> use, Func<long> limit)
    {
        _uses[part] = use;
        _limits[part] = limit;
    }

    internal void AddTo(Meter meter)
    {
        meter.CreateObservableGauge(
            "memory_limit_bytes", () => budget.Limit.Mib << 20, description: "The memory that the node divides.");
        meter.CreateObservableGauge(
            "memory_budget_bytes", () => Measure(LimitOf), description: "The memory that each part may use.");
        meter.CreateObservableGauge(
            "memory_used_bytes", () => Measure(UseOf), description: "The memory that each part uses.");
    }

    private static IEnumerable<Measurement<long>> Measure(Func<MemoryPart, long> read) =>
        from part in Enum.GetValues<MemoryPart>()
        let label = new KeyValuePair<string, object?>("part", part.ToString().ToLowerInvariant())
        select new Measurement<long>(read(part), label);

    private long LimitOf(MemoryPart part) => _limits.TryGetValue(part, out var limit) ? limit() : budget.BytesOf(part);

    private long UseOf(MemoryPart part) => _uses.TryGetValue(part, out var use) ? use() : 0;
}
