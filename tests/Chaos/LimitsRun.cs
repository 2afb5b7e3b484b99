using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// Two routes with limits and more due jobs than they let through; nodes that hold shares of them are killed meanwhile.
/// One route sends one request at a time; the other has only a rate limit, which is reached.
/// </summary>
internal sealed class LimitsRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "limits";

    private const string Single = "single";
    private const string Paced = "paced";
    private const int RatePerSecond = 100;

    private const int SinglesPerSecond = 15;
    private const int SingleServiceMs = 30;
    private const int PacedPerSecond = 75;
    private const int TimeoutMs = 3_000;
    private const int SecondUs = 1_000_000;

    // The request during which its node is killed; it stays open for nearly as long as the route allows. If the
    // run misses it, the following requests are held too, until the run sees one.
    private const int HeldNumber = 10;
    private const int HeldMs = 2_500;
    private const int AftermathMs = 2_000;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private volatile int _lastHeldNumber = int.MaxValue;

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var ledger = new Ledger(_clock);
        var jobs = new RunJobs(cluster, Name);
        using var single = RecipientOf(ledger, seen => IsHeld(seen) ? HeldMs : SingleServiceMs);
        using var paced = RecipientOf(ledger, static _ => 0);
        await jobs.Routes.PutAsync(Single, RouteTo(single) with { Concurrency = 1 });
        await jobs.Routes.PutAsync(Paced, RouteTo(paced));
        var dueMs = _clock.NowMs + 2_000 + ((SinglesPerSecond + PacedPerSecond) * options.Seconds);
        await jobs.StoreAsync(Single, JobsOf('n', SinglesPerSecond, dueMs), ledger);
        await jobs.StoreAsync(Paced, JobsOf('w', PacedPerSecond, dueMs), ledger);

        await KillAsync(await SenderAsync(single), "killed while a request of it was open");

        // In a short run, this time is past when the first node is back, and no jobs are left.
        var againMs = dueMs + (options.Seconds * 1_000L / 2);
        if (_clock.NowMs < againMs)
        {
            await _clock.WaitAsync(againMs);
            await KillAsync(await cluster.MostLeadersAsync(), "with most leaders killed");
        }

        await ledger.WaitArrivedAsync();
        await Task.Delay(AftermathMs);

        Verdict.JudgeFirstRequests(ledger, _report);

        // A held request nearly reaches its timeout.
        var held = single.Requests.Where(IsHeld).Select(static seen => seen.Job).ToHashSet();
        await Repeats.AfterNoResponse.JudgeAsync(jobs.Jobs, ledger.RepeatedIds.Where(held.Contains), _report);
        await Repeats.AfterLostLeader.JudgeAsync(
            jobs.Jobs, ledger.RepeatedIds.Where(id => !held.Contains(id)), _report);
        Judge(single, paced);
        return await _report.WriteAsync(output);
    }

    private static RouteSpec RouteTo(SocketRecipient recipient) => RunJobs.RouteTo(recipient.Url) with
    {
        RatePerSecond = RatePerSecond,
        Timeout = TimeSpan.FromMilliseconds(TimeoutMs),
    };

    private bool IsHeld(SeenRequest seen) => seen.Number >= HeldNumber && seen.Number <= _lastHeldNumber;

    private SocketRecipient RecipientOf(Ledger ledger, Func<SeenRequest, int> serviceMs) => new(
        _clock, static _ => Manner.Answer, request => ledger.NoteArrival(request.Job, request.FirstByteUs / 1_000))
    {
        ServiceMs = serviceMs,
    };

    private IEnumerable<(string Id, long TriggerMs)> JobsOf(char kind, int perSecond, long dueMs) =>
        Enumerable.Range(0, perSecond * options.Seconds).Select(i => (RunJobs.NameOf(kind, i), dueMs));

    /// <summary>Waits for a request of the only slot, and returns its sender: the leader of its job's vnode.</summary>
    private async Task<NodeProcess> SenderAsync(SocketRecipient single)
    {
        var leaders = await cluster.LeadersAsync();
        for (var untilMs = _clock.NowMs + RunClock.PatienceMs; _clock.NowMs < untilMs;)
        {
            if (single.Requests.LastOrDefault() is { Number: >= HeldNumber, EndedUs: long.MaxValue, VNode: >= 0 } open
                && leaders[open.VNode] is { } sender)
            {
                _lastHeldNumber = open.Number;
                return sender;
            }

            await Task.Delay(1);
            if (leaders.Any(static leader => leader is null))
            {
                leaders = await cluster.LeadersAsync();
            }
        }

        throw new TimeoutException("no request of the route with one slot came");
    }

    private async Task KillAsync(NodeProcess node, string how)
    {
        var (killedMs, restarts) = (_clock.NowMs, node.Restarts);
        await cluster.KillAsync(node);
        await ChaosCluster.WaitRestartedAsync(node, restarts);
        await ChaosCluster.WaitReadyAsync(node);
        await cluster.WaitCaughtUpAsync(node);
        _report.Say(string.Create(
            CultureInfo.InvariantCulture, $"{node.Name} {how}, back after {_clock.NowMs - killedMs} ms"));
    }

    private void Judge(SocketRecipient single, SocketRecipient paced)
    {
        var atOnce = RequestCounts.MostAtOnce(single.Requests.Select(static seen => (seen.FirstByteUs, seen.EndedUs)));
        _report.Require(atOnce == 1, "requests of a route with one slot were open at once");
        _report.Say(string.Create(
            CultureInfo.InvariantCulture, $"{Single}: {TextOf(single)}; at once at most {atOnce}"));
        _report.Say(string.Create(CultureInfo.InvariantCulture, $"{Paced}: {TextOf(paced)}"));
        _report.Require(MostPerSecond(single) <= RateMaxOf(single), "more requests in a second than one route's rate");
        _report.Require(
            MostPerSecond(paced) <= RateMaxOf(paced), "more requests in a second than the other route's rate");
        _report.Compare(Slowdown.Pace, SecondUs / Math.Max(1, MostPerSecond(paced)), SecondUs / RatePerSecond);
    }

    // Allows 1 % more than the rate, since network delays vary, and the requests that piled up while the recipient's
    // process did not run.
    private static long RateMaxOf(SocketRecipient recipient) =>
        RatePerSecond + (RatePerSecond / 100) + (RatePerSecond * recipient.StallMs / 1_000);

    private static int MostPerSecond(SocketRecipient recipient) =>
        RequestCounts.MostWithin(recipient.Requests.Select(static seen => seen.FirstByteUs), SecondUs);

    private static string TextOf(SocketRecipient recipient)
    {
        var begins = recipient.Requests.Select(static seen => seen.FirstByteUs).Order().ToList();
        var gapUs = begins.Zip(begins.Skip(1), static (one, next) => next - one).DefaultIfEmpty().Max();
        var seconds = begins.Count == 0 ? 1 : (begins[^1] - begins[0] + 1.0) / SecondUs;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{begins.Count:N0} requests in {seconds:F1} s, at most {MostPerSecond(recipient)} in any second, longest "
            + $"gap {gapUs / 1_000} ms, longest stall of the recipient {recipient.StallMs} ms");
    }
}
