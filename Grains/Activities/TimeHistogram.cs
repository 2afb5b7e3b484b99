using System.Numerics;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>Counts lateness or durations in buckets: exact below 8 ms, and four for each doubling above.</summary>
[GenerateSerializer]
[Alias("timemachine.lateness-histogram")]
internal sealed class TimeHistogram
{
    private const int StepBits = 2;
    private const int Steps = 1 << StepBits;

    /// <summary>The array ends at the highest bucket in use, so it is short for a route that is on time.</summary>
    [Id(0)]
    private long[] _counts = [];

    [Id(1)]
    private long _maxMs;

    public int Bytes => 56 + (sizeof(long) * _counts.Length);

    public static TimeHistogram Read(WireValue value) =>
        new() { _counts = [.. value.ListOf(0, static count => count.Number)], _maxMs = value.LongOf(1) };

    public static void Write(WireWriter writer, TimeHistogram histogram)
    {
        writer.List(0, histogram._counts, (id, count) => writer.Number(id, count));
        writer.Number(1, histogram._maxMs);
    }

    /// <summary>Counts a value. A lateness is negative if this node's clock lags the cluster's, and then counts as 0.
    /// </summary>
    public void Add(long ms)
    {
        ms = Math.Max(0, ms);
        var bucket = BucketOf(ms);
        Grow(bucket + 1);
        _counts[bucket]++;
        _maxMs = Math.Max(_maxMs, ms);
    }

    public void Add(TimeHistogram other)
    {
        Grow(other._counts.Length);
        for (var bucket = 0; bucket < other._counts.Length; bucket++)
        {
            _counts[bucket] += other._counts[bucket];
        }

        _maxMs = Math.Max(_maxMs, other._maxMs);
    }

    /// <summary>Returns the percentiles; null if nothing was counted.</summary>
    public Lateness? ToLateness() => _counts.Length == 0 ? null : new(PercentileMs(50), PercentileMs(99), _maxMs);

    /// <inheritdoc cref="ToLateness"/>
    public AttemptDuration? ToDuration() => ToLateness() is var (p50Ms, p99Ms, maxMs) ? new(p50Ms, p99Ms, maxMs) : null;

    private static int BucketOf(long ms)
    {
        var shift = Math.Max(0, BitOperations.Log2((ulong)ms) - StepBits);
        return (shift * Steps) + (int)(ms >> shift);
    }

    private static long HighestMsOf(int bucket)
    {
        var shift = Math.Max(0, (bucket / Steps) - 1);
        return ((bucket - (shift * Steps) + 1L) << shift) - 1;
    }

    private long PercentileMs(int percent)
    {
        var (bucket, rank) = (0, ((_counts.Sum() * percent) + 99) / 100);
        for (; rank > _counts[bucket]; bucket++)
        {
            rank -= _counts[bucket];
        }

        return Math.Min(HighestMsOf(bucket), _maxMs);
    }

    private void Grow(int bucketCount)
    {
        if (_counts.Length < bucketCount)
        {
            Array.Resize(ref _counts, bucketCount);
        }
    }
}
