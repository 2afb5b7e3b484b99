using System.Text.RegularExpressions;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>Reads the names that queries depend on from the text of Prometheus.</summary>
internal static partial class MetricNames
{
    /// <summary>The values of these labels depend on what the node has done.</summary>
    private static readonly string[] FreeLabels = ["db", "route", "operation", "status"];

    /// <summary>Returns each metric, each of its labels, and each value of a label that has a fixed set.</summary>
    public static IEnumerable<string> Of(string text)
    {
        foreach (Match series in Series().Matches(text))
        {
            var name = series.Groups["name"].Value;
            yield return name;
            foreach (var (label, value) in series.Groups["label"].Captures.Zip(series.Groups["value"].Captures))
            {
                yield return $"{name} {label.Value}";
                if (!FreeLabels.Contains(label.Value))
                {
                    yield return $"{name} {label.Value}={value.Value}";
                }
            }
        }
    }

    [GeneratedRegex("""^(?<name>\w+)(\{(?:(?<label>\w+)="(?<value>[^"]*)",?)*\})?""", RegexOptions.Multiline)]
    private static partial Regex Series();
}
