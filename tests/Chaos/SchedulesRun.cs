using System.Collections.Concurrent;
using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>Schedules run every second while the node with the most leaders is killed again and again. Each second of
/// each schedule must arrive, and as one job only.</summary>
internal sealed class SchedulesRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "schedules";

    private const int SchedulesUsual = 300;
    private const int CalmMs = 10_000;
    private const int StoreMsMin = 2_000;
    private const int KeepLastMax = 1_000;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var arrivals = new ConcurrentDictionary<string, long>();
        var repeatedIds = new ConcurrentQueue<string>();
        await using var recipient = new AnswerRecipient(job =>
        {
            if (!arrivals.TryAdd(job, _clock.NowMs))
            {
                repeatedIds.Enqueue(job);
            }

            return Task.FromResult(RecipientAnswer.Accepted);
        });
        await recipient.OpenAsync();
        var jobs = new RunJobs(cluster, Name, Name);
        await jobs.PutRouteAsync(Name, recipient.Url);
        var (count, schedules) = (options.Jobs ?? SchedulesUsual, cluster.Client.Schedules(Name, Name));

        // This waits until the cluster's feature level allows schedules.
        await schedules.ListAsync().CountAsync();
        var startMs = (_clock.NowMs + StoreMsMin + (10 * count)) / 1_000 * 1_000;
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (i, token) =>
            await schedules.PutAsync(SpecOf(i, startMs), cancellationToken: token));

        var killCount = await KillLeadersAsync(startMs);
        var expected = (long)count * options.Seconds;
        await _clock.WaitAsync(() => arrivals.Count >= expected);

        var stored = await schedules.ListAsync().ToListAsync();
        var (created, skipped) = (stored.Sum(one => one.CreatedCount), stored.Sum(one => one.SkippedCount));
        _report.Say($"{count} schedules, {killCount} kills: {arrivals.Count} of {expected} times arrived");
        _report.Require(created == expected && skipped == 0, $"{created} jobs were created, {skipped} times skipped");
        _report.Require(arrivals.Count == expected, "not every time arrived as one job");
        var times = arrivals.Keys.GroupBy(static id => id.Split('@')[0], TimeOf);
        _report.Require(
            times.All(one => one.Max() - one.Min() == (options.Seconds - 1) * 1_000L), "a schedule left out a time");
        await Repeats.AfterLostLeader.JudgeAsync(jobs.Jobs, repeatedIds, _report);
        JudgeLateness(arrivals);
        return await _report.WriteAsync(output);
    }

    private static long TimeOf(string id) =>
        DateTimeOffset.Parse(id.Split('@')[1], CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();

    /// <summary>A schedule has no times before it is stored. So it ends after a count, and not at a time.</summary>
    private ScheduleSpec SpecOf(int number, long startMs) => new()
    {
        Id = $"s{number}",
        Route = Name,
        Meta = "{}",
        Every = TimeSpan.FromSeconds(1),
        StartAt = DateTimeOffset.FromUnixTimeMilliseconds(startMs + (number % 1_000)),
        Count = options.Seconds,
        Missed = MissedPolicy.All,

        // The history of a repeated job shows the cause.
        KeepLast = Math.Min(options.Seconds, KeepLastMax),
    };

    private async Task<int> KillLeadersAsync(long startMs)
    {
        var (endMs, killCount) = (startMs + (options.Seconds * 1_000L), 0);
        await _clock.WaitAsync(startMs + Math.Min(CalmMs, (endMs - startMs) / 3));
        do
        {
            var node = await cluster.MostLeadersAsync();
            await cluster.KillAsync(node);
            await cluster.WaitReadyAsync();
            await cluster.WaitCaughtUpAsync(node);
            killCount++;
            await _clock.WaitAsync(Math.Min(endMs, _clock.NowMs + CalmMs));
        }
        while (_clock.NowMs < endMs);

        return killCount;
    }

    private void JudgeLateness(ConcurrentDictionary<string, long> arrivals)
    {
        var lateness = arrivals.Select(static arrival => arrival.Value - TimeOf(arrival.Key)).Order().ToList();
        if (lateness.Count > 0)
        {
            _report.Say($"lateness with the kills: p50 {lateness[lateness.Count / 2]} ms, at most {lateness[^1]} ms");
            _report.Compare(Slowdown.Recovery, lateness[^1], cluster.FirstStartMs);
            _report.Require(lateness[0] >= -1, $"a job was {-lateness[0]} ms early");
        }
    }
}
