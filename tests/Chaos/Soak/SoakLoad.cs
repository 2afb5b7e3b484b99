using System.Collections.Concurrent;
using System.Globalization;

namespace TimeMachine.Chaos.Soak;

/// <summary>Creates and receives the jobs of the run. Single jobs are due 10 s after their creation, and every fifth
/// goes to a worker. Each schedule runs every second.</summary>
internal sealed class SoakLoad(ChaosOptions options, ChaosCluster cluster, SoakLedger ledger)
{
    private const int AheadMs = 10_000;
    private const string Webhooks = "webhooks";
    private const string Work = "work";
    private const int JobsPerPulledJob = 5;
    private const int WorkerCount = 2;
    private const int OpenCreatesMax = 256;
    private readonly RunJobs _jobs = new(cluster, SoakRun.Name, "default");
    private readonly ConcurrentQueue<string> _repeatedIds = [];
    private readonly int _scheduleCount = options.Jobs ?? 100;
    private int _judgedCount;
    private long _omittedCount;

    /// <summary>The jobs that were not created, because earlier creates were still open at their time.</summary>
    public long OmittedCount => Interlocked.Read(ref _omittedCount);

    /// <summary>The wall clock, which the nodes use too. Another clock could drift from it in hours.</summary>
    public static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    public static Task WaitAsync(long untilMs, CancellationToken token) =>
        Task.Delay(TimeSpan.FromMilliseconds(Math.Max(0, untilMs - NowMs)), token);

    /// <summary>Creates the routes and schedules, and returns the time at which the first jobs will be due.</summary>
    public async Task<long> PrepareAsync(string recipientUrl)
    {
        await _jobs.PutRouteAsync(Webhooks, recipientUrl);
        await _jobs.Routes.PutAsync(Work, RunJobs.ForWorkers);
        var startMs = NowMs + AheadMs + 2_000 + (10L * _scheduleCount);
        await Parallel.ForAsync(0, _scheduleCount, new ParallelOptions { MaxDegreeOfParallelism = 32 }, PutAsync);
        return startMs;

        async ValueTask PutAsync(int number, CancellationToken token) =>
            await cluster.Client.Schedules(SoakRun.Name).PutAsync(SpecOf(number, startMs), cancellationToken: token);
    }

    public Task CreateAsync(long startMs, CancellationToken token) => Parallel.ForAsync(
        0L,
        (long)options.SoakSeconds * options.CreatesPerSecond,
        new ParallelOptions { MaxDegreeOfParallelism = OpenCreatesMax, CancellationToken = token },
        async (number, stop) =>
        {
            var (id, dueMs) = ($"j{number}", startMs + (number * 1_000 / options.CreatesPerSecond));
            await WaitAsync(dueMs - AheadMs, stop);
            if (NowMs > dueMs)
            {
                // A slow machine gets less load, because a backlog would look like loss and growth.
                Interlocked.Increment(ref _omittedCount);
                return;
            }

            ledger.Expect(id, dueMs);
            if (await _jobs.CreateAsync(number % JobsPerPulledJob == 0 ? Work : Webhooks, id, dueMs) is { } error)
            {
                ledger.NoteRefusal(id, error.ToString());
            }
        });

    /// <summary>Notes each time of each schedule in the ledger, a minute before it is due.</summary>
    public async Task ExpectSchedulesAsync(long startMs, CancellationToken token)
    {
        for (var second = 0; second < options.SoakSeconds; second++)
        {
            var secondMs = startMs + (second * 1_000L);
            await WaitAsync(secondMs - TimeSpan.MillisecondsPerMinute, token);
            for (var number = 0; number < _scheduleCount; number++)
            {
                var dueMs = secondMs + OffsetMsOf(number);
                ledger.Expect($"s{number}@{dueMs}", dueMs);
            }
        }
    }

    public Task WorkAsync(CancellationToken stop) => Task.WhenAll(Enumerable.Range(0, WorkerCount).Select(_ =>
        cluster.Client.Worker(Work, new WorkerOptions { Slots = 64 }).RunAsync(HandleAsync, stop)));

    public Task ReceiveAsync(HttpContext http)
    {
        var headers = http.Request.Headers;
        var dueMs = long.Parse(headers["Time-Machine-Trigger-Time"].ToString(), CultureInfo.InvariantCulture);
        var id = headers["Time-Machine-Schedule"] is [{ } schedule]
            ? $"{schedule}@{headers["Time-Machine-Nominal-Time"]}"
            : headers["Time-Machine-Job"].ToString();
        if (!ledger.NoteArrival(id, dueMs, NowMs))
        {
            _repeatedIds.Enqueue(Uri.UnescapeDataString(headers["Time-Machine-Job"].ToString()));
        }

        return http.Request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
    }

    /// <summary>Judges the repeats since the last call. Their jobs can be read for a minute.</summary>
    public Task JudgeRepeatsAsync(Report report)
    {
        var all = _repeatedIds.ToArray();
        var recent = all.Skip(_judgedCount).ToHashSet();
        _judgedCount = all.Length;
        return Repeats.AfterNoResponse.JudgeAsync(_jobs.Jobs, all.Where(recent.Contains), report);
    }

    private Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
    {
        if (!ledger.NoteArrival(job.Id, job.TriggerTime.ToUnixTimeMilliseconds(), NowMs))
        {
            _repeatedIds.Enqueue(job.Id);
        }

        return Task.FromResult(JobOutcome.Done);
    }

    private long OffsetMsOf(int schedule) => schedule * 1_000L / _scheduleCount;

    private ScheduleSpec SpecOf(int number, long startMs) => new()
    {
        Id = $"s{number}",
        Route = Webhooks,
        Meta = "{}",
        Every = TimeSpan.FromSeconds(1),
        Missed = MissedPolicy.All,
        StartAt = DateTimeOffset.FromUnixTimeMilliseconds(startMs + OffsetMsOf(number)),
        Count = options.SoakSeconds,
    };
}
