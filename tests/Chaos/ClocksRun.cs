using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// The wall clocks of all nodes step an hour forward together, and later an hour back, as after a suspended host or a
/// start without the time. Deliveries follow the new time within 10 s. At the end, only one clock is ahead, and the
/// other nodes restart.
/// </summary>
internal sealed class ClocksRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "clocks";

    private const int JobsUsual = 1_000;
    private const int StepMs = 3_600_000;
    private const int FollowMs = 10_000;
    private const int LateMsMax = 1_000;
    private const int EarlyMsMax = 1;
    private const int WaitMsMax = 300_000;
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
        var spanMs = Math.Max(FollowMs, count * 10);

        var forwardMs = _clock.NowMs + FollowMs;
        await StoreAsync(calls, ledger, 'p', count, forwardMs + FollowMs, StepMs - (2 * FollowMs));
        await StoreAsync(calls, ledger, 'f', count, forwardMs + StepMs + FollowMs, spanMs);
        await _clock.WaitAsync(forwardMs);
        forwardMs = Step(StepMs);
        await _clock.WaitAsync(() => ledger.Arrived == 2 * count, WaitMsMax);
        Judge(ledger, 'p', "due in the hour that the clocks skipped", StepMs, forwardMs, FollowMs);
        Judge(ledger, 'f', "due afterwards", StepMs, forwardMs, LateMsMax);

        // These are due soon by the present clocks, but in an hour once the clocks have stepped back.
        var backMs = _clock.NowMs + FollowMs;
        await StoreAsync(calls, ledger, 'h', count, backMs + StepMs + FollowMs, spanMs);
        await _clock.WaitAsync(backMs);
        await _clock.WaitAsync(Step(0) + FollowMs);
        var firstMs = _clock.NowMs + FollowMs;
        await StoreAsync(calls, ledger, 'b', count, firstMs, spanMs);
        await _clock.WaitAsync(firstMs + spanMs + FollowMs);
        Judge(ledger, 'b', "due after the step back", 0, 0, LateMsMax);
        _report.Require(!Of(ledger, 'h').Any(static job => job.Arrivals.Count > 0), "jobs came an hour early");
        _report.Require(ledger.Requests == ledger.Arrived, "requests were repeated");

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

    /// <summary>Requires that each job came when it was due, neither early nor late.</summary>
    /// <param name="ledger">The jobs and their requests.</param>
    /// <param name="kind">The first letter of the jobs' ids.</param>
    /// <param name="what">When they were due, for the report.</param>
    /// <param name="errorMs">How far the nodes' clocks are ahead.</param>
    /// <param name="sinceMs">When the clocks stepped. Jobs that were overdue by the new time are due then.</param>
    /// <param name="lateMsMax">How late a job may be.</param>
    private void Judge(Ledger ledger, char kind, string what, long errorMs, long sinceMs, int lateMsMax)
    {
        var jobs = Of(ledger, kind).ToList();
        var late = jobs.Where(static job => job.Arrivals.Count > 0)
            .Select(job => job.Arrivals[0] - Math.Max(job.TriggerMs - errorMs, sinceMs)).Order().ToList();
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"{late.Count:N0} of {jobs.Count:N0} came that were {what}; late max {late.LastOrDefault():N0} ms"));
        _report.Require(late.Count == jobs.Count, $"jobs did not come: {what}");
        _report.Require(!late.Exists(static ms => ms < -EarlyMsMax), $"jobs came early: {what}");
        _report.Require(!late.Exists(ms => ms > lateMsMax), $"jobs came late: {what}");
    }

    private static IEnumerable<LedgerJob> Of(Ledger ledger, char kind) =>
        ledger.Ids.Where(id => id[0] == kind).Select(id => ledger[id]);
}
