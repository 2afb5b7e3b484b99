namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>Numbered jobs that are due at a steady rate.</summary>
/// <param name="StartsUs">When each job started, by its number, in us since 1970.</param>
internal sealed record DueSeries(
    long First, int Count, long FirstDueMs, int GapMs, IReadOnlyDictionary<long, long> StartsUs)
{
    public long EndMs => FirstDueMs + ((long)Count * GapMs);

    public int MissingCount => LatenessMs.Count(double.IsInfinity);

    public int EarlyCount => LatenessMs.Count(static ms => ms < 0);

    /// <summary>The trigger time of the job with the highest lateness.</summary>
    public long WorstDueMs => FirstDueMs + ((long)LatenessMs.Index().MaxBy(static job => job.Item).Index * GapMs);

    /// <summary>The rate from the first trigger time, or from an earlier start, until the last start.</summary>
    public double StartsPerSecond
    {
        get
        {
            var startsMs = Enumerable.Range(0, Count).Select(StartMsAt).Where(double.IsFinite).ToList();
            var timesMs = startsMs.Append(FirstDueMs).ToList();
            return 1_000 * startsMs.Count / Math.Max(EndMs - FirstDueMs, timesMs.Max() - timesMs.Min());
        }
    }

    private IEnumerable<double> LatenessMs =>
        Enumerable.Range(0, Count).Select(index => StartMsAt(index) - (FirstDueMs + ((long)index * GapMs)));

    /// <summary>Returns a percentile of all jobs. An early job is negative, and a missing one infinite.</summary>
    public double LatenessMsAt(int percentile) =>
        LatenessMs.Order().ElementAt((int)Math.Ceiling(Count * percentile / 100.0) - 1);

    /// <summary>Includes the missing jobs.</summary>
    public int CountLaterThan(int limitMs) => LatenessMs.Count(ms => ms > limitMs);

    private double StartMsAt(int index) =>
        StartsUs.TryGetValue(First + index, out var us) ? us / 1_000.0 : double.PositiveInfinity;
}
