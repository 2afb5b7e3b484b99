namespace TimeMachine.Benchmarks.Load;

/// <summary>Counts the responses of one measurement. Any thread may record.</summary>
internal sealed class LoadResult
{
    private long _refusedCount;
    private long _failedCount;

    /// <summary>The latencies of the successful requests.</summary>
    public Latencies Served { get; } = new();

    /// <summary>Responses with status 429.</summary>
    public long RefusedCount => _refusedCount;

    /// <summary>Other errors, and requests without a response.</summary>
    public long FailedCount => _failedCount;

    /// <summary>Requests of an open loop that still waited for a connection at its end.</summary>
    public long UnsentCount { get; set; }

    /// <summary>The time from the first request to the last response.</summary>
    public TimeSpan Elapsed { get; set; }

    public double PerSecond => Served.Count / Elapsed.TotalSeconds;

    public void Record(int status, TimeSpan latency)
    {
        if (status is >= 200 and <= 299)
        {
            Served.Record(latency);
        }
        else
        {
            Interlocked.Increment(ref status == 429 ? ref _refusedCount : ref _failedCount);
        }
    }
}
