namespace TimeMachine.Benchmarks.Load.Goals;

/// <summary>A figure that is judged.</summary>
/// <param name="Name">Its name on the command line, after <c>bar-</c>. Several rows may share one.</param>
/// <param name="Workload">The workload that measures it.</param>
/// <param name="Figure">The name of that workload's figure.</param>
/// <param name="Limits">The worst acceptable value and the desired one; null if the row is only reported.</param>
/// <param name="Against">The workload by whose figure it is divided in each round; null for none.</param>
internal sealed record BarRow(
    string Name, string Workload, string Figure, (double Floor, double Goal)? Limits, string? Against = null)
{
    /// <summary>Whether the highest value counts, rather than the median.</summary>
    public bool TakesHighest { get; init; }

    public string Title =>
        $"{Workload}{(Against is null ? "" : $" against {Against}")}: {Figure}{(TakesHighest ? " (highest)" : "")}";

    /// <summary>Returns the row's value and its verdict. The value is null if it was not measured.</summary>
    public (double? Value, string Verdict) Judge(IReadOnlyList<WorkloadResult> results)
    {
        if (results.Any(result => Uses(result.Name) && result.Problems.Count > 0))
        {
            return (null, "FAILED");
        }

        var values = Against is null
            ? ValuesOf(Workload)
            : [.. ValuesOf(Workload).Zip(ValuesOf(Against), static (ours, other) => ours / other)];
        if (values.Count == 0)
        {
            return (null, "not measured");
        }

        var value = TakesHighest ? values.Max() : new Figure(Figure, values).Median;
        return (value, VerdictOf(value));

        List<double> ValuesOf(string workload) => results.FirstOrDefault(result => result.Name == workload)
            ?.Figures.Find(figure => figure.Name == Figure)?.Values ?? [];
    }

    public bool Uses(string workload) => workload == Workload || workload == Against;

    private string VerdictOf(double value)
    {
        if (Limits is not var (floor, goal))
        {
            return "";
        }

        return Reaches(goal) ? "goal met" : Reaches(floor) ? "floor met" : "MISSED";

        bool Reaches(double limit) => goal > floor ? value >= limit : value <= limit;
    }
}
