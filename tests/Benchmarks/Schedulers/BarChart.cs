using TimeMachine.Benchmarks.Load;

namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>Draws the main rows of the table as SVG. Each has a panel with a linear scale from zero.</summary>
internal static class BarChart
{
    private const int Margin = 20;
    private const int HeadHeight = 68;
    private const int PanelWidth = 400;
    private const int PanelHeadHeight = 44;
    private const int RowHeight = 22;
    private const int LabelWidth = 92;
    private const int BarWidthMax = 210;

    private static readonly (string Row, string Better)[] Panels =
    [
        (Rows.Creates, "more"),
        (Rows.Started(1_000), "more"),
        (Rows.Lateness(100, 99), "less"),
        (Rows.Early(100), "less"),
        (Rows.ApplicationKill, "less"),
        (Rows.StoreKill, "less"),
        (Rows.Cpu(10), "less"),
        (Rows.Memory(10), "less"),
    ];

    public static string Draw(IReadOnlyList<WorkloadResult> results, int waitingCount)
    {
        var panelHeight = PanelHeadHeight + (results.Count * RowHeight) + Margin;
        var width = Margin + (2 * PanelWidth);
        var height = HeadHeight + (Panels.Length / 2 * panelHeight);
        var panels = Panels.Select((panel, index) => $"""
            <g transform="translate({Margin + (index % 2 * PanelWidth)} {HeadHeight + (index / 2 * panelHeight)})">
            <text y="16" font-weight="bold">{char.ToUpperInvariant(panel.Row[0])}{panel.Row[1..]}</text>
            <text y="34" font-size="12" fill="#59636e">{panel.Better} is better</text>
            {string.Join('\n', BarsOf(results, panel.Row))}
            </g>
            """);
        var title = $"Time Machine DB, Quartz.NET and Hangfire with {waitingCount:N0} waiting timers";
        return $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"
              role="img" font-family="sans-serif" font-size="13" fill="#1f2328">
            <title>{title}</title>
            <rect width="{width}" height="{height}" fill="white"/>
            <text x="{Margin}" y="30" font-size="16" font-weight="bold">{title}</text>
            <text x="{Margin}" y="50" fill="#59636e">Time Machine DB is blue. The others use one PostgreSQL.</text>
            {string.Join('\n', panels)}
            </svg>

            """;
    }

    private static IEnumerable<string> BarsOf(IReadOnlyList<WorkloadResult> results, string row)
    {
        var largest = results.Select(result => result.MedianOf(row)).Where(double.IsFinite).Append(0).Max();
        foreach (var (index, result) in results.Index())
        {
            var value = result.MedianOf(row);
            var width = value > 0 ? Math.Clamp(BarWidthMax * value / largest, 1, BarWidthMax) : 0;
            var top = PanelHeadHeight + (index * RowHeight);
            var colour = result.Name.Contains("node", StringComparison.Ordinal) ? "#0969da" : "#8c959f";
            var paint = double.IsFinite(value)
                ? $"fill=\"{colour}\""
                : $"fill=\"none\" stroke=\"{colour}\" stroke-dasharray=\"4\"";
            yield return $"""
                <text y="{top + 13}">{result.Name}</text>
                <rect x="{LabelWidth}" y="{top}" width="{width:F0}" height="16" {paint}/>
                <text x="{LabelWidth + width + 6:F0}" y="{top + 13}">{Rows.TextOf(value)}</text>
                """;
        }
    }
}
