using TimeMachine.Benchmarks.Load;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Writes results and their ratios in a few lines.</summary>
internal static class TrialReport
{
    public static Task WriteResultAsync(this TextWriter output, WorkloadResult result)
    {
        string[] lines =
        [
            $"{result.Name}: {TextOf(result.Figures)}",
            .. result.Notes,
            .. result.Problems.Select(static problem => $"FAILED: {problem}"),
        ];
        return output.WriteLineAsync(string.Join("\n  ", lines));
    }

    public static Task WriteRatiosAsync(this TextWriter output, WorkloadResult result, WorkloadResult divisor)
    {
        var ratios = BuildRatios.Divide(result, divisor)
            .Select(static ratio => ratio with { Name = ratio.Name.Split(',')[0] });
        return output.WriteLineAsync($"ratios of {result.Name} to {divisor.Name}: {TextOf(ratios)}");
    }

    private static string TextOf(IEnumerable<Figure> figures) =>
        string.Join("; ", figures.Select(static figure => $"{figure.Name} = {LoadReport.Text(figure.Median)}"));
}
