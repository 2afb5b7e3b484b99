using System.Xml.Linq;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Draws times by percentile as SVG, with two logarithmic axes.</summary>
internal static class PercentilePlot
{
    private const int Left = 70;
    private const int Bottom = 340;
    private const int NineWidth = 130;
    private const int DecadeHeight = 60;
    private const int PointsPerNine = 20;
    private const double MsMin = 0.1;
    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";
    private static readonly string[] Percentiles = ["0", "p90", "p99", "p99.9", "p99.99"];
    private static readonly string[] Times = ["0.1 ms", "1 ms", "10 ms", "100 ms", "1 s", "10 s"];
    private static readonly int Right = Left + ((Percentiles.Length - 1) * NineWidth);
    private static readonly int Top = Bottom - ((Times.Length - 1) * DecadeHeight);

    // The palette of Okabe and Ito, which people with colour blindness can tell apart.
    private static readonly string[] Colours = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9"];

    public static XElement Of(string title, IEnumerable<WorkloadResult> results)
    {
        var plot = Element("svg", ("viewBox", "0 0 720 375"), ("font-family", "sans-serif"), ("font-size", 13));
        plot.Add(Element("rect", ("width", "100%"), ("height", "100%"), ("fill", "white")));
        plot.Add(Text(title, Left, Top - 16, "start"));
        foreach (var (i, label) in Percentiles.Index())
        {
            var x = Left + (i * NineWidth);
            plot.Add(Line($"{x},{Top} {x},{Bottom}", "#ddd", 1), Text(label, x, Bottom + 20, "middle"));
        }

        foreach (var (i, label) in Times.Index())
        {
            var y = Bottom - (i * DecadeHeight);
            plot.Add(Line($"{Left},{y} {Right},{y}", "#ddd", 1), Text(label, Left - 8, y + 4, "end"));
        }

        foreach (var (i, result) in results.Index())
        {
            var colour = Colours[i % Colours.Length];
            plot.Add(Line(PointsOf(result.Times), colour, 2));
            plot.Add(Text(result.Name, Right + 12, Top + 12 + (20 * i), "start", colour));
        }

        return plot;
    }

    private static string PointsOf(Latencies times) => string.Join(
        ' ',
        from point in Enumerable.Range(0, ((Percentiles.Length - 1) * PointsPerNine) + 1)
        let nines = (double)point / PointsPerNine
        let ms = times.MsAt(100 * (1 - Math.Pow(10, -nines)))
        let y = Math.Clamp(Bottom - (DecadeHeight * Math.Log10(ms / MsMin)), Top, Bottom)
        select $"{Left + (nines * NineWidth):0.#},{y:0.#}");

    private static XElement Line(string points, string colour, int width) =>
        Element("polyline", ("points", points), ("fill", "none"), ("stroke", colour), ("stroke-width", width));

    private static XElement Text(string text, int x, int y, string anchor, string colour = "#222")
    {
        var element = Element("text", ("x", x), ("y", y), ("text-anchor", anchor), ("fill", colour));
        element.Value = text;
        return element;
    }

    private static XElement Element(string name, params (string Name, object Value)[] attributes) =>
        new(Svg + name, attributes.Select(static attribute => new XAttribute(attribute.Name, attribute.Value)));
}
