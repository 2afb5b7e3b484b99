using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace TimeMachine.Api.Metrics;

/// <summary>The Prometheus name, type and help text of an instrument. The name joins meter and instrument:
/// <c>system_runtime_dotnet_gc_collections_total</c>.</summary>
internal sealed partial record MetricName(string Name, string Type, string Help)
{
    public const string Histogram = "histogram";
    private const string Counter = "counter";
    private const string Total = "_total";
    private const string Count = "_count";

    /// <summary>Orleans' tags that name the process of a peer. Each restart of the peer would add series.</summary>
    private static readonly string[] ProcessTags = ["silo", "Destination"];

    public static MetricName Of(Instrument instrument)
    {
        var kind = instrument.GetType().Name.Split('`')[0];
        var type = kind switch
        {
            "Counter" or "ObservableCounter" => Counter,
            "Histogram" => Histogram,
            _ => "gauge",
        };
        var name = Named(PlainNameOf(instrument), type);
        var help = string.IsNullOrEmpty(instrument.Description) ? name.Replace('_', ' ') : instrument.Description;
        return new MetricName(name, type, Escape(help));
    }

    public static string PlainNameOf(Instrument instrument) =>
        NotInName().Replace($"{instrument.Meter.Name}_{instrument.Name}".ToLowerInvariant(), "_");

    /// <summary>Returns tags as labels, ordered by name.</summary>
    public static string LabelsOf(ReadOnlySpan<Tag> tags)
    {
        var labels = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in tags)
        {
            var name = NotInName().Replace(WordStart().Replace(key, "_"), "_").ToLowerInvariant();
            if (!ProcessTags.Contains(key))
            {
                labels[name] = Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
            }
        }

        return string.Join(
            ',', labels.Select(static label => $"{label.Key}=\"{Escape(label.Value).Replace("\"", "\\\"")}\""));
    }

    // Only histogram names may end in _count, and only counter names in _total.
    private static string Named(string name, string type)
    {
        var bare = type != Histogram && name.EndsWith(Count, StringComparison.Ordinal) ? name[..^Count.Length] : name;
        return type == Counter && !bare.EndsWith(Total, StringComparison.Ordinal) ? bare + Total : bare;
    }

    private static string Escape(string text) =>
        new StringBuilder(text).Replace("\\", "\\\\").Replace("\n", "\\n").ToString();

    // Orleans has labels like SiloAddress. The Prometheus convention is silo_address.
    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])")]
    private static partial Regex WordStart();

    [GeneratedRegex("[^A-Za-z0-9_]")]
    private static partial Regex NotInName();
}
