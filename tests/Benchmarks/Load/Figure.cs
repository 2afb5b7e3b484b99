namespace TimeMachine.Benchmarks.Load;

/// <summary>One measured quantity.</summary>
/// <param name="Name">Its name, with the unit.</param>
/// <param name="Values">Its value in each round; at least one.</param>
internal sealed record Figure(string Name, List<double> Values)
{
    public double Median
    {
        get
        {
            var sorted = Values.Order().ToList();
            return (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
        }
    }
}
