using System.Globalization;

namespace TimeMachine.BenchmarkSilo;

/// <summary>Reports deadlines and ticks to the benchmark. Nothing is buffered, so a kill loses no report.</summary>
internal static class Arrivals
{
    /// <summary>A deadline has its grain's number. The ticks of all periods are numbered in the order of their times.
    /// </summary>
    public static void Report(IAuction grain, TimeSpan lateness, int periodCount = 0)
    {
        var number = long.Parse(grain.GetPrimaryKeyString(), CultureInfo.InvariantCulture);
        Console.WriteLine($"ran {number + (periodCount * Pace.TicksPerPeriod)} {(long)lateness.TotalMicroseconds}");
    }
}
