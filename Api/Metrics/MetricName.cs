using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace TimeMachine.Api.Metrics;

/// <summary>The Prometheus name, type and help text of an instrument.</summary>
internal sealed partial record MetricName(string Name, string Type, string Help)
{
    public const string Histogram = "histogram";
    private const string Counter = "counter";
    private const string Total = "_total";
    private const string Count = "_count";

    public static MetricName Of(Instrument instrument, MetricNaming naming)
    {
        var kind = instrument.GetType().Name.Split('`')[0];
        var type = kind switch
        {
            "Counter" or "ObservableCounter" => Counter,
            "Histogram" => Histogram,
            _ => "gauge",
        };
        var name = Named(NotInName().Replace(naming.NameOf(instrument).ToLowerInvariant(), "_"), type);
        var help = string.IsNullOrEmpty(instrument.Description) ? name.Replace('_', ' ') : instrument.Description;
        return new MetricName(name, type, Escape(help));
    }

    /// <summary>Returns tags as labels, ordered by name.</summary>
    public static string LabelsOf(ReadOnlySpan<Tag> tags, MetricNaming naming)
    {
        var labels = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in tags)
        {
            var name = NotInName().Replace(WordStart().Replace(key, "_"), "_").ToLowerInvariant();
            if (!naming.HiddenTags.Contains(key))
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
