using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace TimeMachine.Grains.Memory;

/// <summary>Exports the budget and the use of each part of a node's memory.</summary>
public sealed class MemoryGauges(MemoryBudget budget)
{
    private readonly ConcurrentDictionary<MemoryPart, Func<long>> _uses = new();

    /// <summary>Sets the function that returns a part's bytes. Any thread may call that function.</summary>
    public void Observe(MemoryPart part, Func<long> use) => _uses[part] = use;

    internal void AddTo(Meter meter)
    {
        meter.CreateObservableGauge(
            "memory_limit_bytes", () => budget.Limit.Mib << 20, description: "The memory that the node divides.");
        meter.CreateObservableGauge(
            "memory_budget_bytes", () => Measure(budget.BytesOf), description: "The memory that each part may use.");
        meter.CreateObservableGauge(
            "memory_used_bytes", () => Measure(UseOf), description: "The memory that each part uses.");
    }

    private static IEnumerable<Measurement<long>> Measure(Func<MemoryPart, long> read) =>
        from part in Enum.GetValues<MemoryPart>()
        let label = new KeyValuePair<string, object?>("part", part.ToString().ToLowerInvariant())
        select new Measurement<long>(read(part), label);

    private long UseOf(MemoryPart part) => _uses.TryGetValue(part, out var use) ? use() : 0;
}
