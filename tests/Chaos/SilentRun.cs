using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// A healthy route, and many routes of another database whose recipient accepts each request and never responds. The
/// healthy jobs stay on time.
/// </summary>
internal sealed class SilentRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "silent";

    private const int RoutesMax = 200;
    private const int JobsPerRouteMin = 5;
    private const int JobsUsual = 20_000;
    private const int LateMsMax = 1_000;
    private const int StoreMsMin = 2_000;
    private const int DrainMsMax = 300_000;
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);

    private int JobCount => options.Jobs ?? JobsUsual;

    private int RouteCount => Math.Min(RoutesMax, JobCount / JobsPerRouteMin);

    private IEnumerable<string> SilentRoutes =>
        Enumerable.Range(0, RouteCount).Select(static number => RunJobs.NameOf('r', number));

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var (healthy, hung) = (new Ledger(_clock), new Ledger(_clock));
        await using var silent = await AnswerRecipient.StartAsync(async job =>
        {
            hung.NoteArrival(job);
            await Task.Delay(Timeout.Infinite);
            return RecipientAnswer.Accepted;
        });
        await using var recipient = await AnswerRecipient.StartAsync(job =>
        {
            healthy.NoteArrival(job);
            return Task.FromResult(RecipientAnswer.Accepted);
        });
        var neighbour = new RunJobs(cluster, Name, database: "neighbour");
        var load = new Load(options, new RunJobs(cluster, Name), healthy);
        await load.RouteToAsync(recipient.Url);
        var startMs = _clock.NowMs + StoreMsMin + load.AheadCount + JobCount;
        await StoreSilentAsync(neighbour, silent.Url, hung, startMs);
        await load.StoreAheadAsync(startMs);
        await _clock.WaitAsync(startMs);
        await load.CreateAsync();
        await _clock.WaitAsync(() => healthy.Arrived >= healthy.Jobs.Count - healthy.Failed.Count, DrainMsMax);

        Judge(healthy, hung);
        await Task.WhenAll(SilentRoutes.Select(route => neighbour.Routes.DeleteAsync(route, force: true)));
        return await _report.WriteAsync(output);
    }

    /// <summary>Stores jobs that are due evenly over the run, the same number for each route.</summary>
    private async Task StoreSilentAsync(RunJobs calls, string url, Ledger ledger, long startMs)
    {
        var perRoute = JobCount / RouteCount;
        foreach (var (number, route) in SilentRoutes.Index())
        {
            var first = number * perRoute;
            await calls.PutRouteAsync(route, url);
            await calls.StoreAsync(
                route,
                Enumerable.Range(0, perRoute).Select(
                    i => (RunJobs.NameOf('n', first + i), startMs + (options.Seconds * 1_000L * i / perRoute))),
                ledger);
        }
    }

    private void Judge(Ledger healthy, Ledger hung)
    {
        var late = Lateness.Of(healthy.Jobs);
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"healthy: {healthy.Arrived:N0} of {healthy.Jobs.Count:N0} came, {late}; silent: {hung.Requests:N0} "
            + $"requests of {hung.Jobs.Count:N0} jobs on {RouteCount} routes"));
        _report.Require(hung.Requests > 0, "the silent recipient saw nothing");
        _report.Require(healthy.Failed.IsEmpty, "creates failed");
        _report.Require(healthy.Arrived == healthy.Jobs.Count, "healthy jobs waited for silent ones");
        _report.Require(
            late.P99Ms < Math.Max(LateMsMax, options.LateMsMax), "healthy jobs were late beside silent ones");
    }
}
