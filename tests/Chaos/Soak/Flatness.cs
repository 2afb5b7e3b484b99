namespace TimeMachine.Chaos.Soak;

/// <summary>Judges whether anything grows in the second half of a run.</summary>
/// <remarks>It compares the medians of the last two quarters, because each fault causes a peak. A quantity that grows
/// steadily from zero rises by 40 % between them, so each tolerance is below that. Memory does not start at zero: at
/// 500 MiB, a run of two hours misses a leak of less than 130 MiB an hour.</remarks>
internal static class Flatness
{
    private const int SamplesMin = 8;

    /// <summary>Judges the samples of a soak, whose log may grow by one segment.</summary>
    public static void Judge(IReadOnlyList<SoakSample> samples, Report report, int segmentMib = SoakRun.SegmentMib)
    {
        Quantity<SoakSample>[] quantities =
        [
            new("memory (MiB)", static sample => sample.MemoryMib, 10, 16),
            new("descriptors", static sample => sample.DescriptorCount, 5, 16),
            new("job stores (MiB)", static sample => sample.StoreMib, 15, 8),
            new("log (MiB)", static sample => sample.LogMib, 0, segmentMib),
        ];
        Judge(samples, quantities, report);
    }

    /// <summary>Reports how a figure of speed has changed between the last two quarters.</summary>
    public static void Compare(string figure, IReadOnlyList<long> values, Report report)
    {
        var quarter = Math.Max(1, values.Count / 4);
        var last = MedianOf(values.TakeLast(quarter));
        var third = MedianOf(values.TakeLast(2 * quarter).Take(quarter));
        report.Compare($"{figure} in the last quarter and the one before", last, third);
    }

    /// <summary>Adds a finding and a check for each quantity. The samples are evenly spaced, the oldest first.
    /// </summary>
    public static void Judge<T>(IReadOnlyList<T> samples, IEnumerable<Quantity<T>> quantities, Report report)
    {
        if (samples.Count < SamplesMin)
        {
            report.Require([$"{samples.Count} samples are too few to show a trend"]);
            return;
        }

        var quarter = samples.Count / 4;
        foreach (var (name, read, percent, slack) in quantities)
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
