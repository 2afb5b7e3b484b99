using System.Globalization;
using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos;

/// <summary>
/// A healthy load beside two other routes. One has a long backlog, is paused, and has jobs cancelled. The other one's
/// recipient, on the same host as the load's, stops responding. The offered load is constant, so these two cause any
/// delay of the healthy jobs.
/// </summary>
internal sealed class HangRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "hang";

    private const string Backlog = "backlog";
    private const string Hanging = "hanging";
    private const char SilentKind = 'h';
    private const int BacklogSeconds = 10;
    private const int HangingPart = 5;
    private const int CancelEveryMs = 20;
    private const int CancelsMin = 5;

    // An unanswered request stays open for this long. A job that waits for it comes later than that.
    private const int SilentMsMax = 60_000;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private volatile bool _isSilent;
    private int _hungCount;

    // In phase 0 the load starts, in phase 4 the silent recipient recovers.
    private enum Phase
    {
        Before = 1,
        Paused = 2,
        Silent = 3,
        After = 5,
        End = 6,
    }

    private int BacklogCount => options.Jobs ?? BacklogSeconds * options.TriggersPerSecond;

    private int HangingCount => options.TriggersPerSecond * options.Seconds / HangingPart;

    private long PhaseMs => options.Seconds * 1_000L / (int)Phase.End;

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var (healthy, backlog, hanging) = (new Ledger(_clock), new Ledger(_clock), new Ledger(_clock));
        await using var slow = await Recipient.StartAsync((_, job) => backlog.NoteArrival(job));
        using var answers = new SemaphoreSlim(0);
        await using var host = await Recipient.StartAsync((_, job) =>
        {
            var isOfSilent = job.StartsWith(SilentKind);
            (isOfSilent ? hanging : healthy).NoteArrival(job);
            return isOfSilent ? WaitForAnswerAsync(answers) : Task.CompletedTask;
        });
        var jobs = new RunJobs(cluster, Name);
        var load = new Load(options, jobs, healthy);
        await load.RouteToAsync(host.Url);
        await jobs.Routes.PutAsync(Backlog, RunJobs.RouteTo(slow.Url) with
        {
            Concurrency = 4,
            RatePerSecond = Math.Max(1, options.TriggersPerSecond / 20),
        });
        await jobs.Routes.PutAsync(Hanging, new RouteSpec
        {
            WebhookUrl = host.Url,
            Timeout = TimeSpan.FromMilliseconds(SilentMsMax),
            BackoffMax = TimeSpan.FromSeconds(2),
        });

        var startMs = load.PlanStart(BacklogCount + HangingCount);
        await load.StoreAheadAsync(startMs);
        await jobs.StoreAsync(Backlog, JobsOf('b', BacklogCount, startMs, PhaseMs), backlog);
        await jobs.StoreAsync(Hanging, JobsOf(SilentKind, HangingCount, startMs, options.Seconds * 1_000L), hanging);
        await _clock.WaitAsync(startMs);
        var creates = load.CreateAsync();
        var cancelled = await DisturbAsync(jobs, answers, (healthy, backlog), startMs);
        await creates;
        await _clock.WaitAsync(startMs + (options.Seconds * 1_000L));

        // Without limits, the rest of the backlog is sent quickly.
        await jobs.Routes.PutAsync(Backlog, RunJobs.RouteTo(slow.Url) with { IsPaused = false });
        await healthy.WaitArrivedAsync();
        await hanging.WaitArrivedAsync();
        await _clock.WaitAsync(() => backlog.Arrived >= backlog.Jobs.Count - cancelled.Count);
        await Task.Delay(ChaosRun.AftermathMs);
        await Verdict.JudgeAsync(healthy, jobs, _report);
        await Repeats.AfterLostLeader.JudgeAsync(jobs.Jobs, backlog.RepeatedIds, _report);
        CompareLateness(healthy, startMs);
        Judge(backlog, hanging, cancelled);
        return await _report.WriteAsync(output);
    }

    /// <returns>The jobs that were cancelled.</returns>
    private async Task<IReadOnlyList<string>> DisturbAsync(
        RunJobs jobs,
        SemaphoreSlim answers,
        (Ledger Healthy, Ledger Backlog) ledgers,
        long startMs)
    {
        var backlog = ledgers.Backlog;
        await _clock.WaitAsync(BeginOf(Phase.Paused, startMs));
        await jobs.Routes.PauseAsync(Backlog);
        var waiting = backlog.Jobs.Count - backlog.Arrived;
        var cancelled = await CancelAsync(jobs, BeginOf(Phase.Silent, startMs) - (PhaseMs / 5));
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"a route paused with {waiting:N0} jobs due, {cancelled.Count} of them cancelled"));

        await _clock.WaitAsync(BeginOf(Phase.Silent, startMs));
        _isSilent = true;
        await WaitForHealthyAsync(ledgers.Healthy, startMs);
        _isSilent = false;
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"another one's recipient silent for {_clock.NowMs - BeginOf(Phase.Silent, startMs)} ms: "
            + $"{_hungCount:N0} requests hung"));
        answers.Release(int.MaxValue);
        return cancelled;
    }

    /// <summary>Waits until the healthy jobs of the silent phase have come, which shows that none waited for the silent
    /// recipient.</summary>
    private async Task WaitForHealthyAsync(Ledger healthy, long startMs)
    {
        var (fromMs, toMs) = (BeginOf(Phase.Silent, startMs), BeginOf(Phase.Silent + 1, startMs));
        await _clock.WaitAsync(toMs);
        bool HaveCome() => healthy.Jobs.All(job =>
            job.TriggerMs < fromMs || job.TriggerMs >= toMs || job.AcceptedMs == 0 || job.Arrivals.Count > 0);
        await _clock.WaitAsync(HaveCome, fromMs + (SilentMsMax * 3 / 4) - _clock.NowMs);
        _report.Require(HaveCome(), "healthy jobs waited for the silent recipient");
    }

    /// <summary>Cancels jobs at an even rate, the last ones of the backlog first: none of them was claimed.</summary>
    private async Task<IReadOnlyList<string>> CancelAsync(RunJobs jobs, long untilMs)
    {
        var cancelled = new List<string>();
        var beganMs = _clock.NowMs;
        for (var i = 1; i <= CancelsMin || (i <= BacklogCount / 2 && _clock.NowMs < untilMs); i++)
        {
            var id = RunJobs.NameOf('b', BacklogCount - i);
            var outcome = await jobs.Jobs.CancelAsync(id);
            _report.Require(outcome == CancelOutcome.Won, $"the cancel of {id} returned {outcome}");
            cancelled.Add(id);
            await _clock.WaitAsync(beganMs + (i * CancelEveryMs));
        }

        return cancelled;
    }

    private void CompareLateness(Ledger healthy, long startMs)
    {
        foreach (var phase in (Phase[])[Phase.Paused, Phase.Silent, Phase.After])
        {
            _report.Compare($"{Slowdown.P99}, phase {phase}", P99MsIn(phase), P99MsIn(Phase.Before));
        }

        long P99MsIn(Phase phase) => healthy.LatenessIn(BeginOf(phase, startMs), BeginOf(phase + 1, startMs)).P99Ms;
    }

    private void Judge(Ledger backlog, Ledger hanging, IReadOnlyList<string> cancelled)
    {
        var gone = cancelled.ToHashSet();
        _report.Require(gone.Count > 0, "nothing was cancelled");
        _report.Require(gone.All(id => backlog[id].Arrivals.Count == 0), "a cancelled job was sent");
        _report.Require(backlog.Arrived == backlog.Jobs.Count - gone.Count, "jobs of the paused route were lost");
        _report.Require(!backlog.Jobs.Any(Verdict.IsEarly), "jobs of the paused route came early");
        _report.Require(hanging.Arrived == hanging.Jobs.Count, "jobs of the silent recipient were lost");
        _report.Require(!hanging.Jobs.Any(Verdict.IsEarly), "jobs of the silent recipient came early");
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"backlog: {backlog.Arrived:N0} of {backlog.Jobs.Count:N0} came; silent: {hanging.Arrived:N0} of "
            + $"{hanging.Jobs.Count:N0} came, {hanging.Jobs.Sum(static job => job.Arrivals.Count):N0} requests"));
    }

    private Task WaitForAnswerAsync(SemaphoreSlim answers)
    {
        if (!_isSilent)
        {
            return Task.CompletedTask;
        }

        Interlocked.Increment(ref _hungCount);
        return answers.WaitAsync();
    }

    private long BeginOf(Phase phase, long startMs) => startMs + ((int)phase * PhaseMs);

    private static IEnumerable<(string Id, long TriggerMs)> JobsOf(char kind, int count, long fromMs, long withinMs) =>
        Enumerable.Range(0, count).Select(i => (RunJobs.NameOf(kind, i), fromMs + (withinMs * i / count)));
}
