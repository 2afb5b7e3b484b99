using System.Diagnostics.Metrics;

namespace TimeMachine.Api.Metrics;

/// <summary>How a program names its metrics and their labels.</summary>
/// <param name="NameOf">Returns the name of an instrument, which then gets the characters and endings of Prometheus.
/// </param>
/// <param name="HiddenTags">The tags that become no labels.</param>
public sealed record MetricNaming(Func<Instrument, string> NameOf, IReadOnlyList<string> HiddenTags)
{
    /// <summary>Joins meter and instrument: <c>system_runtime_dotnet_gc_collections_total</c>. It hides Orleans' tags
    /// for the process of a peer, because each restart of the peer would add series.</summary>
    public static MetricNaming OfNode { get; } =
        new(static instrument => $"{instrument.Meter.Name}_{instrument.Name}", ["silo", "Destination"]);
}
