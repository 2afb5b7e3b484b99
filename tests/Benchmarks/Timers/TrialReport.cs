using TimeMachine.Benchmarks.Load;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Writes results and their ratios. Several rounds give a median and its range.</summary>
internal static class TrialReport
{
    public static Task WriteResultAsync(this TextWriter output, WorkloadResult result) => output.WriteLineAsync(
        string.Join("\n  ", RemarksOf(result).Prepend($"{result.Name}: {TextOf(result.Figures)}")));

    /// <summary>Writes a table with a column for each build, and one for their ratios.</summary>
    public static async Task WriteBuildsAsync(this TextWriter output, WorkloadResult result, WorkloadResult? older)
    {
        List<WorkloadResult> columns = [result];
        if (older is not null)
        {
            columns.AddRange(older, BuildRatios.ColumnOf("ratio", result, older));
        }

        var names = columns.SelectMany(static column => column.Figures).Select(static figure => figure.Name).Distinct();
        await output.WriteLineAsync(TableOf(
            ["", .. columns.Select(static column => column.Name)],
            names.Select(name => columns.Select(column => TextOf(column.Find(name))).Prepend(name))));
        foreach (var line in columns.SelectMany(column => RemarksOf(column).Select(text => $"{column.Name}: {text}")))
        {
            await output.WriteLineAsync(line);
        }
    }

    /// <summary>Returns a table in Markdown.</summary>
    public static string TableOf(string[] head, IEnumerable<IEnumerable<string>> rows)
    {
        IEnumerable<string>[] lines = [head, head.Select(static _ => "---"), .. rows];
        return string.Concat(lines.Select(static cells => $"| {string.Join(" | ", cells)} |\n"));
    }

    public static Task WriteRatiosAsync(this TextWriter output, WorkloadResult result, WorkloadResult divisor)
    {
        var ratios = BuildRatios.Divide(result, divisor)
            .Select(static ratio => ratio with { Name = ratio.Name.Split(',')[0] });
        return output.WriteLineAsync($"ratios of {result.Name} to {divisor.Name}: {TextOf(ratios)}");
    }

    private static string TextOf(IEnumerable<Figure> figures) =>
        string.Join("; ", figures.Select(static figure => $"{figure.Name} = {TextOf(figure)}"));

    public static string TextOf(Figure? figure) => figure switch
    {
        null => "",
        { Values: [var only] } => LoadReport.Text(only),
        _ => $"{LoadReport.Text(figure.Median)} "
            + $"({LoadReport.Text(figure.Values.Min())} to {LoadReport.Text(figure.Values.Max())})",
    };

    private static IEnumerable<string> RemarksOf(WorkloadResult result) =>
        result.Notes.Concat(result.Problems.Select(static problem => $"FAILED: {problem}"));
}
