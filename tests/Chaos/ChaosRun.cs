using TimeMachine.Chaos.Upgrades;
using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos;

/// <summary>Runs load against a cluster, injects a fault meanwhile, and checks that all promises held.</summary>
internal sealed class ChaosRun(ChaosOptions asked, TextWriter output)
{
    /// <summary>A repeat that comes later than this after the last job goes unnoticed.</summary>
    public const int AftermathMs = 3_000;

    /// <summary>Performs one run.</summary>
    /// <param name="name">One of <see cref="Faults.All"/>.</param>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync(string name)
    {
        var options = asked with
        {
            StartsOlder = name == "upgrade" || (name == "rolling" && asked.OlderSilo is not null),
        };

        // At the first feature level, a delivered job keeps no history.
        var hasHistory = options is not { StartsOlder: true, OlderSilo: null };
        var clock = new RunClock();
        var ledger = new Ledger(clock);
        var report = new Report(name);
        using var cluster = await ChaosCluster.StartAsync(options, hasMachines: name == Faults.Disk);
        await using var recipient = await Recipient.StartAsync((_, job) => ledger.NoteArrival(job));
        var jobs = new RunJobs(cluster, name);
        var load = new Load(options, jobs, ledger);
        var route = Load.RouteTo(recipient.Url);
        await jobs.Routes.PutAsync(Load.Route, hasHistory ? route : route with { KeepDelivered = null });
        var startMs = load.PlanStart();
        await load.StoreAheadAsync(startMs);
        await clock.WaitAsync(startMs);

        var faultMs = clock.NowMs + options.CalmMs;
        var fault = InjectAsync();
        var creates = load.CreateAsync(fault);
        if (options.OlderWorkers is { } tree)
        {
            await new OlderWorkerLoad(cluster, tree, clock).RunAsync(() => creates.IsCompleted, report);
        }

        await fault;
        await creates;
        var endMs = ledger.Jobs.Max(static job => job.TriggerMs) - Load.LeadMs;
        await ledger.WaitArrivedAsync();
        await Task.Delay(AftermathMs);

        await (hasHistory ? Verdict.JudgeAsync(ledger, jobs, report) : JudgeByMetricsAsync(ledger, cluster, report));
        new Periods(startMs + (options.CalmMs / 2), faultMs, endMs).Compare(ledger, report);
        return await report.WriteAsync(output);

        async Task InjectAsync()
        {
            await clock.WaitAsync(faultMs);
            report.Say(await Faults.All[name](new Faults(options, cluster, ledger, report)));
        }
    }

    private static async Task JudgeByMetricsAsync(Ledger ledger, ChaosCluster cluster, Report report)
    {
        Verdict.JudgeFirstRequests(ledger, report);
        var inherited = await cluster.InheritedAsync();
        report.Require(ledger.RepeatedIds.Count() <= inherited, $"more repeats than the {inherited} inherited claims");
    }
}
