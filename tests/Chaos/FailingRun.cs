using System.Collections.Concurrent;
using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>A recipient that answers a thousand jobs with status 500, and accepts all others. New healthy jobs of the
/// same route keep coming: while the bad ones get their first attempts, right after that, and among their retries.
/// </summary>
internal sealed class FailingRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "failing";

    private const int JobsUsual = 1_000;
    private const int PatienceMs = 600_000;

    /// <summary>Long enough for the route to be held again before the next healthy job.</summary>
    private const int PauseMs = 1_700;

    private const int StreamEveryMs = 20;
    private static readonly RecipientAnswer Failure = new(StatusCodes.Status500InternalServerError);
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private readonly RunJobs _calls = new(cluster, Name);
    private readonly ConcurrentDictionary<string, bool> _failed = new(StringComparer.Ordinal);
    private int _failureCount;
    private int _goodCount;
    private long _calmMs;

    private int SparseCount => options.Seconds / 3;

    private int StreamCount => options.Seconds * 1_000 / 6 / StreamEveryMs;

    private Ledger Good => field ??= new Ledger(_clock);

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var count = options.Jobs ?? JobsUsual;
        await using var recipient = await AnswerRecipient.StartAsync(job => Task.FromResult(Answer(job)));
        await _calls.PutRouteAsync(Name, recipient.Url);

        // The first requests of new processes are slow for other reasons.
        await SendAsync(StreamCount, StreamEveryMs);
        _calmMs = LatestMsOf(await SendAsync(StreamCount, StreamEveryMs));
        var dueMs = _clock.NowMs + Load.StoreMsOf(count);
        var bad = Enumerable.Range(0, count).Select(i => (RunJobs.NameOf('b', i), dueMs));
        await _calls.StoreAsync(Name, bad, new Ledger(_clock));
        await _clock.WaitAsync(dueMs + PauseMs);
        Compare("while bad jobs wait for their first attempt", await SendAsync((SparseCount + 3) / 4, PauseMs));

        await _clock.WaitAsync(() => _failed.Count == count, PatienceMs);
        _report.Require(_failed.Count == count, "some bad jobs were never tried");
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"{_failed.Count:N0} jobs had status 500 after {_clock.NowMs - dueMs:N0} ms, "
            + $"in {_failureCount:N0} requests"));
        Compare("right after the last first failure", await SendAsync(1, everyMs: 0));
        Compare("now and then among the retries", await SendAsync(SparseCount, PauseMs));
        Compare("in a stream among the retries", await SendAsync(StreamCount, StreamEveryMs));
        await Verdict.JudgeAsync(Good, _calls, _report);
        return await _report.WriteAsync(output);
    }

    private RecipientAnswer Answer(string job)
    {
        if (job.StartsWith('b'))
        {
            _failed[job] = true;
            Interlocked.Increment(ref _failureCount);
            return Failure;
        }

        Good.NoteArrival(job);
        return RecipientAnswer.Accepted;
    }

    /// <summary>Creates healthy jobs that are due at once, and waits for them.</summary>
    private async Task<List<LedgerJob>> SendAsync(int count, int everyMs)
    {
        var ids = Enumerable.Range(_goodCount, count).Select(static i => RunJobs.NameOf('g', i)).ToList();
        var creates = new List<Task>();
        _goodCount += count;
        foreach (var id in ids)
        {
            creates.Add(_calls.StoreAsync(Name, [(id, _clock.NowMs)], Good));
            await _clock.WaitAsync(_clock.NowMs + everyMs);
        }

        await Task.WhenAll(creates);
        await _clock.WaitAsync(() => Good.Arrived == _goodCount, PatienceMs);
        return ids.ConvertAll(id => Good[id]);
    }

    private void Compare(string when, List<LedgerJob> jobs) =>
        _report.Compare($"{Slowdown.Latest} {when}", LatestMsOf(jobs), _calmMs);

    /// <summary>Lateness counts from the start of the request that creates a job.</summary>
    private long LatestMsOf(List<LedgerJob> jobs) =>
        jobs.Max(job => (job.Arrivals is [var first, ..] ? first : _clock.NowMs) - job.TriggerMs);
}
