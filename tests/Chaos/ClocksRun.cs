using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// The wall clocks of all nodes step an hour forward together, and later an hour back, as after a suspended host or a
/// start without the time. Deliveries follow the new time. At the end, only one clock is ahead, and the
/// other nodes restart.
/// </summary>
internal sealed class ClocksRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "clocks";

    private const int JobsUsual = 1_000;
    private const int StepMs = 3_600_000;
    private const int FollowMs = 10_000;
    private const int ApartMs = 10;
    private const int EarlyMsMax = 1;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var calls = new RunJobs(cluster, Name);
        var ledger = new Ledger(_clock);
        await using var recipient = await AnswerRecipient.StartAsync(job =>
        {
            ledger.NoteArrival(job);
            return Task.FromResult(RecipientAnswer.Accepted);
        });
        await calls.PutRouteAsync(Name, recipient.Url);
        var count = options.Jobs ?? JobsUsual;
        await StoreAsync(calls, ledger, 'c', count, _clock.NowMs + Load.StoreMsOf(count), count * ApartMs);
        await ledger.WaitArrivedAsync();
        var calmMs = Lateness.Of(ledger.Jobs).MaxMs;
        await StepForwardAsync(calls, ledger, count, calmMs);
        await StepBackAsync(calls, ledger, count, calmMs);
        await Repeats.AfterLostLeader.JudgeAsync(calls.Jobs, ledger.RepeatedIds, _report);

        // One clock that is ahead does not keep the other nodes from starting.
        cluster.Nodes[0].Machine.SetWallError(StepMs);
        var others = cluster.Nodes.Skip(1).Select(static node => (Node: node, node.Restarts)).ToList();
        await cluster.KillAsync(others.ConvertAll(static other => other.Node));
        foreach (var (node, restarts) in others)
        {
            await ChaosCluster.WaitRestartedAsync(node, restarts);
        }

        await cluster.WaitReadyAsync();
        _report.Say("the other nodes restarted while one clock was an hour ahead");
        return await _report.WriteAsync(output);
    }

    private async Task StepForwardAsync(RunJobs calls, Ledger ledger, int count, long calmMs)
    {
        await StoreAsync(calls, ledger, 'p', count, _clock.NowMs + (StepMs / 4), StepMs / 2);
        await StoreAsync(calls, ledger, 'f', count, _clock.NowMs + StepMs + FollowMs, count * ApartMs);
        var steppedMs = Step(StepMs);
        await ledger.WaitArrivedAsync();
        var skippedMs = Judge(ledger, 'p', "due in the hour that the clocks skipped", StepMs, steppedMs);
        var laterMs = Judge(ledger, 'f', "due afterwards", StepMs, steppedMs);
        _report.Compare(Slowdown.Recovery, skippedMs, calmMs);
        _report.Compare($"{Slowdown.Latest} after the step forward", laterMs, calmMs);
    }

    private async Task StepBackAsync(RunJobs calls, Ledger ledger, int count, long calmMs)
    {
        // These are due soon by the present clocks, but in an hour once the clocks have stepped back.
        await StoreAsync(calls, ledger, 'h', count, _clock.NowMs + StepMs + FollowMs, count * ApartMs);
        var followedMs = Step(0) + FollowMs;
        await _clock.WaitAsync(followedMs);
        await StoreAsync(calls, ledger, 'b', count, _clock.NowMs + Load.StoreMsOf(count), count * ApartMs);
        await _clock.WaitAsync(() => Of(ledger, 'b').All(static job => job.Arrivals.Count > 0));
        var latestMs = Judge(ledger, 'b', "due after the step back", errorMs: 0, sinceMs: 0);
        _report.Compare($"{Slowdown.Latest} after the step back", latestMs, calmMs);

        // On a slow machine, some were due before the nodes had to follow the step.
        var postponed = Of(ledger, 'h').Where(job => job.TriggerMs - StepMs >= followedMs);
        _report.Require(postponed.All(static job => job.Arrivals.Count == 0), "jobs came an hour early");
    }

    private static Task StoreAsync(RunJobs calls, Ledger ledger, char kind, int count, long firstMs, long spanMs) =>
        calls.StoreAsync(
            Name,
            Enumerable.Range(0, count).Select(i => (RunJobs.NameOf(kind, i), firstMs + (spanMs * i / count))),
            ledger);

    private long Step(long errorMs)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Machine.SetWallError(errorMs);
        }

        return _clock.NowMs;
    }

    /// <summary>Requires that each job came and not early.</summary>
    /// <param name="ledger">The jobs and their requests.</param>
    /// <param name="kind">The first letter of the jobs' ids.</param>
    /// <param name="what">When they were due, for the report.</param>
    /// <param name="errorMs">How far the nodes' clocks are ahead.</param>
    /// <param name="sinceMs">When the clocks stepped. Jobs that were overdue by the new time are due then.</param>
    /// <returns>The worst lateness, in ms.</returns>
    private long Judge(Ledger ledger, char kind, string what, long errorMs, long sinceMs)
    {
        var jobs = Of(ledger, kind).ToList();
        var late = jobs.Where(static job => job.Arrivals.Count > 0)
            .Select(job => job.Arrivals[0] - Math.Max(job.TriggerMs - errorMs, sinceMs)).Order().ToList();
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"{late.Count:N0} of {jobs.Count:N0} came that were {what}"));
        _report.Require(late.Count == jobs.Count, $"jobs did not come: {what}");
        _report.Require(!late.Exists(static ms => ms < -EarlyMsMax), $"jobs came early: {what}");
        return late.LastOrDefault();
    }

    private static IEnumerable<LedgerJob> Of(Ledger ledger, char kind) =>
        ledger.Ids.Where(id => id[0] == kind).Select(id => ledger[id]);
}
