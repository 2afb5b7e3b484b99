namespace TimeMachine.Chaos.Soak;

/// <summary>Judges whether anything grows in the second half of a run.</summary>
/// <remarks>It compares the medians of the last two quarters, because each fault causes a peak. A quantity that grows
/// steadily from zero rises by 40 % between them, so each tolerance is below that. Memory does not start at zero: at
/// 500 MiB, a run of two hours misses a leak of less than 130 MiB an hour.</remarks>
internal static class Flatness
{
    private const int SamplesMin = 8;

    /// <summary>A quantity may rise by its percentage plus its slack.</summary>
    private static readonly (string Name, Func<SoakSample, long> Read, int Percent, int Slack)[] Quantities =
    [
        ("memory (MiB)", static sample => sample.MemoryMib, 10, 16),
        ("descriptors", static sample => sample.DescriptorCount, 5, 16),
        ("job stores (MiB)", static sample => sample.StoreMib, 15, 8),
        ("log (MiB)", static sample => sample.LogMib, 0, 64),
        ("p99 lateness (ms)", static sample => sample.P99Ms, 25, 5),
    ];

    /// <summary>Adds a finding and a check for each quantity. The samples are evenly spaced, the oldest first.
    /// </summary>
    public static void Judge(IReadOnlyList<SoakSample> samples, Report report)
    {
        if (samples.Count < SamplesMin)
        {
            report.Require([$"{samples.Count} samples are too few to show a trend"]);
            return;
        }

        var quarter = samples.Count / 4;
        foreach (var (name, read, percent, slack) in Quantities)
        {
            var third = MedianOf(samples.SkipLast(quarter).TakeLast(quarter).Select(read));
            var last = MedianOf(samples.TakeLast(quarter).Select(read));
            var limit = third + (third * percent / 100) + slack;
            report.Say($"{name}: the median went from {third} in the third quarter to {last} in the last, "
                + $"and the limit is {limit} ({percent} % and {slack} more)");
            report.Require(last <= limit, $"{name} grew");
        }
    }

    private static long MedianOf(IEnumerable<long> values)
    {
        var sorted = values.Order().ToList();
        return (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
    }
}
