using System.Net;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Accepts the webhooks of seeded jobs, and measures those that are due within a period.</summary>
internal sealed class Arrivals : IDisposable
{
    private const long DrainMsMax = 120_000;
    private readonly RawServer _server;
    private readonly NumberSet _arrived = new();
    private int _earlyCount;

    public Arrivals() => _server = new RawServer(IPAddress.Loopback, Record);

    public Uri Url => _server.Url;

    /// <summary>The jobs that must arrive.</summary>
    public NumberSet Awaited { get; } = new();

    public long FromMs { get; set; } = long.MaxValue;

    public long ToMs { get; set; } = long.MaxValue;

    /// <summary>The lateness of the awaited jobs.</summary>
    public Latencies Lateness { get; } = new();

    /// <summary>The lateness of all other jobs.</summary>
    public Latencies OtherLateness { get; } = new();

    /// <summary>Waits for the awaited jobs, and adds their lateness to the result.</summary>
    public async Task ReportAsync(Trial trial, string prefix = "")
    {
        await new RunClock().WaitAsync(() => trial.Nodes.HasEnded || CountMissing() == 0, DrainMsMax);
        trial.Result.Add($"{prefix}lateness p50, ms", Lateness.MsAt(50));
        trial.Result.Add($"{prefix}lateness p99, ms", Lateness.MsAt(99));
        trial.Result.ExpectNone(CountMissing(), "jobs have not arrived");
        trial.Result.ExpectNone(_earlyCount, "jobs were early");
    }

    public void Dispose() => _server.Dispose();

    private int CountMissing() => Awaited.Numbers.Count(number => !_arrived.Contains(number));

    private void Record(HttpReader request)
    {
        var dueMs = HttpReader.NumberAfter(request.Head, "\nTime-Machine-Trigger-Time: "u8);
        var number = (int)HttpReader.NumberAfter(request.Body, "\"n\":"u8);
        var lateness = TimeProvider.System.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(dueMs);
        if (lateness < TimeSpan.Zero)
        {
            Interlocked.Increment(ref _earlyCount);
        }

        if (dueMs >= FromMs && dueMs <= ToMs && !_arrived.Contains(number))
        {
            var times = Awaited.Contains(number) ? Lateness : OtherLateness;
            times.Record(lateness);
        }

        _arrived.Add(number);
    }
}
