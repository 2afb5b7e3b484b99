using System.Globalization;

namespace TimeMachine.Chaos;

/// <summary>
/// A healthy route, and many routes of another database whose recipient accepts each request and never responds. The
/// healthy jobs keep coming.
/// </summary>
internal sealed class SilentRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "silent";

    private const int RoutesMax = 200;
    private const int JobsPerRouteMin = 5;
    private const int JobsUsual = 20_000;
    private const int StoreMsPerRoute = 10;

    /// <summary>The healthy jobs that are due this long after the first silent ones must come before any timeout.
    /// </summary>
    private const int JudgedMs = RunJobs.TimeoutMs / 4;

    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);

    private long LengthMs => options.Seconds * 1_000L;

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
        var jobs = new RunJobs(cluster, Name);
        var load = new Load(options, jobs, healthy);
        await load.RouteToAsync(recipient.Url);
        await Parallel.ForEachAsync(SilentRoutes, async (route, _) => await neighbour.PutRouteAsync(route, silent.Url));
        var startMs = load.PlanStart(JobCount) + (RouteCount * StoreMsPerRoute);
        var silentMs = startMs + options.CalmMs;
        await StoreSilentAsync(neighbour, hung, silentMs);
        await load.StoreAheadAsync(startMs);
        await _clock.WaitAsync(startMs);
        await load.CreateAsync(_clock.WaitAsync(() => hung.Requests > 0));
        await healthy.WaitArrivedAsync();

        await Verdict.JudgeAsync(healthy, jobs, _report);
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"silent: {hung.Requests:N0} requests of {hung.Jobs.Count:N0} jobs on {RouteCount} routes"));
        _report.Require(hung.Requests > 0, "the silent recipient saw nothing");
        var firstMs = hung.Jobs.SelectMany(static job => job.Arrivals).DefaultIfEmpty(silentMs).Min();
        _report.Require(
            healthy.Jobs.Where(job => job.TriggerMs < firstMs + JudgedMs)
                .All(job => job.Arrivals is [var atMs, ..] && atMs < firstMs + RunJobs.TimeoutMs),
            "healthy jobs waited until silent requests timed out");
        new Periods(startMs + (options.CalmMs / 2), silentMs, startMs + LengthMs).Compare(healthy, _report);
        await Task.WhenAll(SilentRoutes.Select(route => neighbour.Routes.DeleteAsync(route, force: true)));
        return await _report.WriteAsync(output);
    }

    /// <summary>Stores jobs that are due evenly over the rest of the run, the same number for each route.</summary>
    private async Task StoreSilentAsync(RunJobs calls, Ledger ledger, long startMs)
    {
        var perRoute = JobCount / RouteCount;
        foreach (var (number, route) in SilentRoutes.Index())
        {
            var first = number * perRoute;
            await calls.StoreAsync(
                route,
                Enumerable.Range(0, perRoute).Select(
                    i => (RunJobs.NameOf('n', first + i), startMs + ((LengthMs - options.CalmMs) * i / perRoute))),
                ledger);
        }
    }
}
