using TimeMachine.Chaos;

namespace TimeMachine.Benchmarks;

/// <summary>How many times worse a figure of a chaos run may be during its fault.</summary>
/// <param name="Figure">The start of the figure's name.</param>
/// <param name="RatioMax">The limit.</param>
/// <param name="CalmMin">A lower calm value counts as this. An election takes its time on the fastest machine too.
/// </param>
/// <param name="Runs">The runs that have this limit.</param>
internal sealed record FaultLimit(string Figure, double RatioMax, long CalmMin, params string[] Runs)
{
    private static readonly string[] WithMajority =
        ["none", "kill", "rolling", "upgrade", "sql", "join", "freeze", "log", "copy", "sql-empty", "sql-older"];

    public static readonly FaultLimit[] All =
    [
        new(Slowdown.TriggerGap, RatioMax: 20, CalmMin: 100, WithMajority),
        new(Slowdown.CreateGap, RatioMax: 20, CalmMin: 100, WithMajority),
        new(Slowdown.TriggerGap, RatioMax: 50, CalmMin: 100, "disk"),
        new(Slowdown.CreateGap, RatioMax: 50, CalmMin: 100, "disk"),
        new(Slowdown.Recovery, RatioMax: 50, CalmMin: 100, "disk", "links"),
        new(Slowdown.Green, RatioMax: 200, CalmMin: 100, "links"),
        new(Slowdown.Start, RatioMax: 2, CalmMin: 5_000, "kill", "all", "crash"),
        new(Slowdown.Recovery, RatioMax: 2, CalmMin: 5_000, "schedules"),
        new(Slowdown.Recovery, RatioMax: 100, CalmMin: 100, "clocks"),
        new(Slowdown.Latest, RatioMax: 10, CalmMin: 100, "clocks"),
        new(Slowdown.Latest, RatioMax: 5, CalmMin: 100, "failing", "addresses"),
        new(Slowdown.P99, RatioMax: 10, CalmMin: 10, "addresses"),
        new(Slowdown.Refusals, RatioMax: 0, CalmMin: 1, "addresses"),
        new(Slowdown.Repeated, RatioMax: 0, CalmMin: 1, "addresses"),
        new(Slowdown.P99, RatioMax: 1.2, CalmMin: 10, "hang"),
        new(Slowdown.P99, RatioMax: 1.5, CalmMin: 10, "backup"),
        new(Slowdown.P99, RatioMax: 100, CalmMin: 10, "silent"),
        new(Slowdown.Pace, RatioMax: 1.34, CalmMin: 1, "limits"),
        new(Slowdown.P99, RatioMax: 1.25, CalmMin: 20, "soak"),
        new(Slowdown.UsualP99, RatioMax: 10, CalmMin: 10, "soak"),
        new(Slowdown.Omitted, RatioMax: 0, CalmMin: 1, "soak"),
        new(Slowdown.Start, RatioMax: 1.5, CalmMin: 3_000, "decade"),
    ];

    public static IEnumerable<FaultLimit> Of(string run) => All.Where(limit => limit.Runs.Contains(run));

    public static string Row(params string[] cells) => $"| {string.Join(" | ", cells)} |";

    /// <summary>Returns a row of the table for each figure with this limit. It is an error if there is none.</summary>
    public List<(string Text, bool IsMet)> Judge(string run, IEnumerable<Slowdown> figures)
    {
        var own = figures.Where(figure => figure.Figure.StartsWith(Figure, StringComparison.Ordinal)).ToList();
        return own.Count > 0
            ? own.ConvertAll(figure => Judge(run, figure))
            : [(Row(run, Figure, "", "", "", $"{RatioMax}", "NOT MEASURED"), false)];
    }

    private (string Text, bool IsMet) Judge(string run, Slowdown figure)
    {
        var ratio = (double)figure.Disturbed / Math.Max(figure.Calm, CalmMin);
        var isMet = ratio <= RatioMax;
        string[] numbers = [$"{figure.Disturbed}", $"{figure.Calm}", $"{ratio:F2}", $"{RatioMax}"];
        return (Row([run, figure.Figure, .. numbers, isMet ? "met" : "MISSED"]), isMet);
    }
}
