using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Timers;

namespace TimeMachine.Benchmarks;

/// <summary>The speed of one thing as a ratio to that of another.</summary>
/// <param name="Rounds">The ratio within each round; null if it was not measured.</param>
/// <param name="Limits">The lowest acceptable median, and the goal; null if the ratio is only shown.</param>
internal sealed record Ratio(string Name, string Against, Figure? Rounds, (double Required, double Goal)? Limits)
{
    public string Verdict => (Rounds?.Median, Limits) switch
    {
        (null, _) => "not measured",
        (_, null) => "",
        ({ } median, { } limits) when median >= limits.Goal => "goal",
        ({ } median, { } limits) when median >= limits.Required => "met",
        _ => "MISSED",
    };

    /// <summary>Divides a figure of two results. If one of them has a failure, the ratio is not measured.</summary>
    public static Ratio Of(string figure, WorkloadResult result, WorkloadResult divisor, (double, double)? limits)
    {
        var rounds = BuildRatios.Divide(result, divisor).FirstOrDefault(ratio => ratio.Name == figure);
        var hasFailed = result.Problems.Count + divisor.Problems.Count > 0;
        return new Ratio(result.Name, divisor.Name, hasFailed ? null : rounds, limits);
    }

    public static string TableOf(IEnumerable<Ratio> ratios) => TrialReport.TableOf(
        ["Speed of", "As a ratio to", "Median (range)", "Required", "Goal", "Verdict"],
        ratios.Select(static ratio => new[]
        {
            ratio.Name,
            ratio.Against,
            TrialReport.TextOf(ratio.Rounds),
            ratio.Limits is { } low ? LoadReport.Text(low.Required) : "",
            ratio.Limits is { } high ? LoadReport.Text(high.Goal) : "",
            ratio.Verdict,
        }));
}
