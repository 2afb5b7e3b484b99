using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// A recipient that accepts one request a second, and answers the others 429 with the seconds to wait. All jobs are
/// delivered by a route that has no limit and the default policy.
/// </summary>
internal sealed class BusyRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "busy";

    private const int JobsUsual = 300;
    private const int EveryMs = 1_000;
    private static readonly RecipientAnswer TooMany = new(StatusCodes.Status429TooManyRequests, RetryAfterSeconds: 1);
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private readonly Lock _gate = new();
    private long _nextMs;
    private int _refusedCount;

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var calls = new RunJobs(cluster, Name);
        var jobs = new DueJobs(_clock, calls, _report);
        await using var recipient = await AnswerRecipient.StartAsync(
            job => Task.FromResult(Answer(job, jobs.Ledger)));
        await calls.PutRouteAsync(Name, recipient.Url);
        await jobs.StoreAsync(Name, 'b', options.Jobs ?? JobsUsual);

        await jobs.WaitAsync();
        _report.Say(string.Create(CultureInfo.InvariantCulture, $"{_refusedCount:N0} requests answered 429"));
        await jobs.JudgeAsync();
        return await _report.WriteAsync(output);
    }

    private RecipientAnswer Answer(string job, Ledger ledger)
    {
        lock (_gate)
        {
            if (_clock.NowMs < _nextMs)
            {
                _refusedCount++;
                return TooMany;
            }

            _nextMs = _clock.NowMs + EveryMs;
        }

        ledger.NoteArrival(job);
        return RecipientAnswer.Accepted;
    }
}
