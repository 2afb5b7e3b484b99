using System.Collections.Concurrent;

namespace TimeMachine.Chaos.Links;

/// <summary>Ten jobs a second for one route, and the first arrival of each. A job's due time identifies it.</summary>
internal sealed class TimedJobs(ChaosCluster cluster, string route, RunClock clock)
{
    private const int ApartMs = 100;
    private const int OnTimeMsMax = 1_000;
    private readonly ConcurrentDictionary<long, long> _arrivals = new();
    private readonly ConcurrentQueue<string> _repeatedIds = [];
    private readonly List<long> _dueTimes = [];

    public string Route => route;

    public int MissingCount => _dueTimes.Count - _arrivals.Count;

    public async Task StoreAsync(long fromMs, long toMs)
    {
        var times = Enumerable.Sequence(fromMs, toMs, ApartMs).ToList();
        _dueTimes.AddRange(times);
        await new RunJobs(cluster, route).Jobs.CreateManyAsync(
            times.Select(dueMs => RunJobs.JobOf($"{dueMs}", dueMs, route) with { Meta = $$"""{"due":{{dueMs}}}""" }));
    }

    public void NoteArrival(long dueMs)
    {
        if (!_arrivals.TryAdd(dueMs, clock.NowMs))
        {
            _repeatedIds.Enqueue($"{dueMs}");
        }
    }

    public Task JudgeRepeatsAsync(Report report) =>
        Repeats.AfterNoResponse.JudgeAsync(new RunJobs(cluster, route).Jobs, _repeatedIds, report);

    /// <summary>Returns the worst lateness of the jobs that were due since a time, in ms.</summary>
    public long LatestMsSince(long fromMs) =>
        _dueTimes.Where(dueMs => dueMs >= fromMs).Max(dueMs => ArrivalOf(dueMs) - dueMs);

    /// <summary>Returns the time from the start of a period until the last of its late jobs arrived, in ms.</summary>
    public long RecoveryMs(long fromMs, long toMs) => _dueTimes
        .Where(dueMs => dueMs >= fromMs - OnTimeMsMax && dueMs < toMs && ArrivalOf(dueMs) - dueMs > OnTimeMsMax)
        .Select(dueMs => ArrivalOf(dueMs) - fromMs)
        .DefaultIfEmpty()
        .Max();

    private long ArrivalOf(long dueMs) => _arrivals.GetValueOrDefault(dueMs, clock.NowMs);
}
