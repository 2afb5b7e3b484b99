using System.Collections;
using System.Net;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Accepts the webhooks of numbered jobs, and measures their lateness by this machine's wall clock.</summary>
internal sealed class Recipient : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);
    private readonly RawServer _server;
    private readonly BitArray _arrived;
    private readonly Lock _gate = new();

    /// <summary>Listens on a free port.</summary>
    /// <param name="address">An IP address of this machine.</param>
    /// <param name="jobCount">The number of expected jobs. The meta of each has <c>n</c>, its number from 1.</param>
    public Recipient(string address, int jobCount)
    {
        _arrived = new BitArray(jobCount);
        _server = new RawServer(IPAddress.Parse(address), Record)
        {
            Refuse = request => ResponseToOthers is not null && NumberOf(request) == 0 ? ResponseToOthers : null,
        };
    }

    public Uri Url => _server.Url;

    /// <summary>Returns a job's index, given the <c>n</c> of its meta and its trigger time in ms since 1970.</summary>
    public Func<long, long, long> IndexOf { get; init; } = static (number, _) => number - 1;

    /// <summary>The response to the jobs with the number 0; null to accept them.</summary>
    public byte[]? ResponseToOthers { get; init; }

    /// <summary>Whether a job has arrived that is not among the expected ones.</summary>
    public bool HasOthers { get; private set; }

    /// <summary>The time from each job's trigger time to its first request.</summary>
    public Latencies Lateness { get; } = new();

    /// <summary>Also gets each value of <see cref="Lateness"/>.</summary>
    public Action<TimeSpan>? Observe { get; init; }

    /// <summary>The recipient of a herd that is sent at the same time; null if there is none.</summary>
    public Recipient? Herd { get; set; }

    /// <summary>The lateness of those jobs that were due before the last job of the herd arrived.</summary>
    public Latencies LatenessBesideHerd { get; } = new();

    /// <summary>When the latest job arrived, in ms since 1970.</summary>
    public long LastArrivalMs { get; private set; }

    public int EarlyCount { get; private set; }

    public int RepeatCount { get; private set; }

    public long MissingCount => _arrived.Length - Lateness.Count;

    /// <summary>Waits until all jobs have arrived, or none has for two minutes.</summary>
    public async Task WaitAsync()
    {
        for (var silence = TimeSpan.Zero; MissingCount > 0 && silence < SilenceMax;)
        {
            var before = MissingCount;
            await Task.Delay(Pause);
            silence = MissingCount == before ? silence + Pause : TimeSpan.Zero;
        }
    }

    public void Dispose() => _server.Dispose();

    private static long NumberOf(HttpReader request) => HttpReader.NumberAfter(request.Body, "\"n\":"u8);

    private void Record(HttpReader request)
    {
        var now = TimeProvider.System.GetUtcNow();
        var dueMs = HttpReader.NumberAfter(request.Head, "\nTime-Machine-Trigger-Time: "u8);
        var index = (int)IndexOf(NumberOf(request), dueMs);
        if (index < 0 || index >= _arrived.Length)
        {
            HasOthers = true;
            return;
        }

        var lateness = now - DateTimeOffset.FromUnixTimeMilliseconds(dueMs);
        lock (_gate)
        {
            if (_arrived[index])
            {
                RepeatCount++;
                return;
            }

            _arrived[index] = true;
            EarlyCount += lateness < TimeSpan.Zero ? 1 : 0;
            LastArrivalMs = now.ToUnixTimeMilliseconds();
            if (Herd is { } herd && (herd.MissingCount > 0 || dueMs <= herd.LastArrivalMs))
            {
                LatenessBesideHerd.Record(lateness);
            }

            Lateness.Record(lateness);
            Observe?.Invoke(lateness);
        }
    }
}
