using TimeMachine.Benchmarks.Load.Goals;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Compares two builds that have taken turns. Each ratio is computed within a round.</summary>
internal static class BuildRatios
{
    /// <summary>Returns an empty report for the same workloads on the older build.</summary>
    public static LoadReport OlderOf(LoadReport report)
    {
        var options = report.Options with
        {
            Silo = report.Options.OlderSilo,
            OutputDirectory = Path.Combine(report.Options.OutputDirectory, "older"),
        };
        var own = report.Workloads.Where(static result => Peer.Find(result.Name) is null);
        return new LoadReport(report.Run, options, [.. own.Select(static result => new WorkloadResult(result.Name))]);
    }

    /// <summary>Divides the figures of a result by those of another, where both have a value for each round.</summary>
    public static IEnumerable<Figure> Divide(WorkloadResult result, WorkloadResult divisor) =>
        from figure in result.Figures
        join other in divisor.Figures on figure.Name equals other.Name
        where figure.Values.Count == other.Values.Count && !other.Values.Contains(0)
        select new Figure(figure.Name, [.. figure.Values.Zip(other.Values, static (a, b) => a / b)]);

    /// <summary>Returns these ratios as a result with a name.</summary>
    public static WorkloadResult ColumnOf(string name, WorkloadResult result, WorkloadResult divisor)
    {
        var ratios = new WorkloadResult(name);
        ratios.Figures.AddRange(Divide(result, divisor));
        return ratios;
    }

    public static string ToTable(LoadReport newer, LoadReport older) => string.Join(
        '\n',
        [
            LoadReport.Row("Workload", "Ratio to the older build", "Median", "Lowest", "Highest"),
            LoadReport.Row("---", "---", "---:", "---:", "---:"),
            .. from result in newer.Workloads
               join other in older.Workloads on result.Name equals other.Name
               from ratio in Divide(result, other)
               select RowOf(result.Name, ratio),
        ]);

    private static string RowOf(string workload, Figure ratio) => LoadReport.Row(
        workload,
        ratio.Name,
        LoadReport.Text(ratio.Median),
        LoadReport.Text(ratio.Values.Min()),
        LoadReport.Text(ratio.Values.Max()));
}
