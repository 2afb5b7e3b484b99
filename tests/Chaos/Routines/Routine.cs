using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos.Routines;

/// <summary>Runs the steps of an operator on a new cluster, under a load that lasts as long as they do. Then it checks
/// that each acknowledged job came, and that each of the <c>--jobs</c> stored for later is still there.</summary>
internal sealed class Routine
{
    private const int PeriodMs = 3_000;
    private const int AftermathMs = 3_000;

    /// <summary>If no job was later than this, no process has stalled.</summary>
    private const int UnstalledMsMax = 500;

    private const long StoredForMs = 86_400_000;
    private readonly RunClock _clock = new();

    private Routine(string name, ChaosCluster cluster) => (Cluster, Report) = (cluster, new Report(name));

    public ChaosCluster Cluster { get; }

    public Report Report { get; }

    private bool MustBeUnnoticed { get; init; }

    /// <summary>Returns a line for the table of runs.</summary>
    /// <param name="name">The name of the run.</param>
    /// <param name="steps">What the operator does. It adds its findings and checks to <see cref="Report"/>.</param>
    /// <param name="mustBeUnnoticed">Whether only a stalled process excuses a refused create or a repeat.</param>
    public static Func<ChaosOptions, TextWriter, Task<bool>> Of(
        string name, Func<Routine, Task> steps, bool mustBeUnnoticed = false) =>
        async (options, output) =>
        {
            using var cluster = await ChaosCluster.StartAsync(options);
            var routine = new Routine(name, cluster) { MustBeUnnoticed = mustBeUnnoticed };
            await routine.RunAsync(options, name, steps);
            return await routine.Report.WriteAsync(output);
        };

    private async Task RunAsync(ChaosOptions options, string name, Func<Routine, Task> steps)
    {
        var ledger = new Ledger(_clock);
        await using var recipient = await Recipient.StartAsync((_, job) => ledger.NoteArrival(job));
        var stored = new RunJobs(Cluster, "stored");
        await stored.Routes.PutAsync(Load.Route, Load.RouteTo(recipient.Url));
        var (storedCount, dueMs) = (options.Jobs ?? 0, _clock.NowMs + StoredForMs);
        await stored.StoreAsync(
            Load.Route,
            Enumerable.Range(0, storedCount).Select(i => (RunJobs.NameOf('s', i), dueMs + i)),
            new Ledger(_clock));

        using var load = new BalancedLoad(Cluster, name, ledger);
        var isOver = false;
        var creates = load.RunAsync(options.CreatesPerSecond, () => Volatile.Read(ref isOver));
        await Task.Delay(options.CalmMs);
        var (fromMs, refusedBefore) = (_clock.NowMs, load.RefusedCount);
        try
        {
            await steps(this);
            await Task.Delay(AftermathMs);
        }
        finally
        {
            Volatile.Write(ref isOver, true);
        }

        var toMs = _clock.NowMs;
        await creates;
        await ledger.WaitArrivedAsync();
        await Task.Delay(ChaosRun.AftermathMs);
        await Verdict.JudgeAsync(ledger, new RunJobs(Cluster, name), Report);
        new Periods(fromMs - (options.CalmMs / 3), fromMs, toMs).Compare(ledger, Report);
        Report.Compare(Slowdown.Refusals, load.RefusedCount - refusedBefore, refusedBefore);
        Report.Compare(Slowdown.Repeated, ledger.RepeatedIds.Count(), calm: 0);
        if (MustBeUnnoticed && ledger.LatenessIn(fromMs, long.MaxValue).MaxMs <= UnstalledMsMax)
        {
            Report.Require(load.RefusedCount == refusedBefore, "creates were refused");
            Report.Require(!ledger.RepeatedIds.Any(), "jobs came twice");
        }

        if (load.LastRefusal is { } refusal)
        {
            Report.Say($"the last refusal: {refusal}");
        }

        var periods = ledger.Jobs.Where(job => job.TriggerMs >= fromMs - PeriodMs)
            .GroupBy(job => (job.TriggerMs - fromMs + PeriodMs) / PeriodMs).OrderBy(static period => period.Key);
        Report.Say($"p99 in ms, before the first step and then for each {PeriodMs / 1_000} s: "
            + string.Join(' ', periods.Select(static period => Lateness.Of(period).P99Ms)));
        var foundCount = await stored.CountAsync(JobState.Scheduled);
        Report.Say(FormattableString.Invariant($"{foundCount:N0} of {storedCount:N0} stored jobs remain"));
        Report.Require(foundCount == storedCount, "stored jobs were lost");
    }
}
