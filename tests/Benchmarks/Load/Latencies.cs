using HdrHistogram;

namespace TimeMachine.Benchmarks.Load;

/// <summary>An HDR histogram of times from 1 us to an hour, with three significant digits. Any thread may record.
/// </summary>
internal sealed class Latencies
{
    private const long UsMax = TimeSpan.MicrosecondsPerHour;
    private readonly LongHistogram _histogram = new(UsMax, 3);
    private readonly Lock _gate = new();

    public long Count => _histogram.TotalCount;

    public void Record(TimeSpan time)
    {
        lock (_gate)
        {
            _histogram.RecordValue(Math.Clamp((long)time.TotalMicroseconds, 0, UsMax));
        }
    }

    /// <summary>Adds the times of a finished measurement.</summary>
    public void Add(Latencies other) => _histogram.Add(other._histogram);

    /// <summary>Returns a percentile from 0 to 100, in ms; NaN if nothing was recorded.</summary>
    public double MsAt(double percentile) => Count == 0
        ? double.NaN
        : (double)_histogram.GetValueAtPercentile(percentile) / TimeSpan.MicrosecondsPerMillisecond;
}
