using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// A recipient that refuses connections for a long time, then responds 503 for as long, and then recovers. The route
/// delivers all jobs that were due meanwhile.
/// </summary>
/// <remarks>At the full length of ten minutes, the route has the default backoff. A shorter run shortens the backoff as
/// much, so that each outage still lasts as long as the longest pause.</remarks>
internal sealed class AwayRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "away";

    private const int JobsUsual = 1_000;
    private const int BackoffGrowth = 600;
    private static readonly RecipientAnswer Overloaded = new(StatusCodes.Status503ServiceUnavailable);
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private volatile bool _isSound;
    private int _refusedCount;

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var calls = new RunJobs(cluster, Name);
        var jobs = new DueJobs(_clock, calls, _report);
        await using var recipient = new AnswerRecipient(job => Task.FromResult(Answer(job, jobs.Ledger)));
        var away = TimeSpan.FromSeconds(options.AwaySeconds);
        var backoffInitial = TimeSpan.FromMilliseconds((long)away.TotalMilliseconds / BackoffGrowth);
        await calls.Routes.PutAsync(
            Name, RunJobs.RouteTo(recipient.Url) with { BackoffInitial = backoffInitial, BackoffMax = away });
        await jobs.StoreAsync(Name, 'a', options.Jobs ?? JobsUsual);

        await Task.Delay(away);
        await recipient.OpenAsync();
        await Task.Delay(away);
        await _clock.WaitAsync(() => Volatile.Read(ref _refusedCount) > 0);
        _report.Require(_refusedCount > 0, "the overloaded recipient saw nothing");
        _isSound = true;
        var soundMs = _clock.NowMs;
        await jobs.WaitAsync();

        var lastMs = jobs.Ledger.Jobs.Max(static job => job.Arrivals is [.., var last] ? last : 0);
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"away for {2 * options.AwaySeconds} s, {_refusedCount:N0} requests answered 503; the last job came "
            + $"{Math.Max(0, lastMs - soundMs)} ms after the recipient was sound"));
        await jobs.JudgeAsync();
        return await _report.WriteAsync(output);
    }

    private RecipientAnswer Answer(string job, Ledger ledger)
    {
        if (!_isSound)
        {
            Interlocked.Increment(ref _refusedCount);
            return Overloaded;
        }

        ledger.NoteArrival(job);
        return RecipientAnswer.Accepted;
    }
}
