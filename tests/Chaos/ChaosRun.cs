using System.Globalization;
using TimeMachine.Chaos.Upgrades;
using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos;

/// <summary>Runs load against a cluster, injects a fault meanwhile, and checks that all promises held.</summary>
internal sealed class ChaosRun(ChaosOptions asked, TextWriter output)
{
    private const int AroundSqlSeconds = 20;
    private const int StoreMsMin = 5_000;
    private const int WarmMs = 5_000;
    private const int LateMsMax = 300_000;
    private const int AftermathMs = 3_000;

    /// <summary>Performs one run.</summary>
    /// <param name="name">One of <see cref="Faults.All"/>.</param>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync(string name)
    {
        var options = name switch
        {
            "sql" => asked with { Seconds = Math.Max(asked.Seconds, asked.SqlSeconds + AroundSqlSeconds) },
            "upgrade" => asked with { StartsOlder = true },
            "rolling" => asked with { StartsOlder = asked.OlderSilo is not null },
            _ => asked,
        };
        var clock = new RunClock();
        var ledger = new Ledger(clock);
        using var cluster = await ChaosCluster.StartAsync(options, hasMachines: name == Faults.Disk);
        await using var recipient = await Recipient.StartAsync((_, job) => ledger.NoteArrival(job));
        var isOutage = name is "all" or "crash" or "starve";
        var load = new Load(options, new RunJobs(cluster, name), ledger) { IsQueued = isOutage };
        await load.RouteToAsync(recipient.Url);
        var startMs = clock.NowMs + StoreMsMin + load.AheadCount;
        await load.StoreAheadAsync(startMs);
        await clock.WaitAsync(startMs);
        var creates = load.CreateAsync();
        var faults = new Faults(options, cluster, ledger);
        var report = new Report(name);
        var fault = InjectAsync(name, faults);
        if (options.OlderWorkers is { } tree)
        {
            var workers = new OlderWorkerLoad(cluster, tree, clock);
            await workers.RunAsync(() => fault.IsCompleted && creates.IsCompleted, report);
        }

        report.Say(await fault);
        await creates;
        var endMs = startMs + (options.Seconds * 1_000L);
        await clock.WaitAsync(
            () => clock.NowMs >= endMs && ledger.Arrived >= ledger.Jobs.Count - ledger.Failed.Count, LateMsMax);
        await Task.Delay(AftermathMs);

        var verdict = Verdict.Of(
            ledger, (startMs + WarmMs, endMs), await cluster.InheritedAsync(), faults.Outages);
        report.Say(verdict.ToString());
        foreach (var failed in ledger.Failed.Take(5))
        {
            report.Say(string.Create(CultureInfo.InvariantCulture, $"failed create {failed}"));
        }

        // With all nodes down, a gap is unavoidable: it is reported, but not judged.
        report.Require(verdict.Broken(name switch
        {
            _ when isOutage => int.MaxValue,
            Faults.Disk => Math.Max(options.GapMsMax, Faults.TakeOverMsMax),
            _ => options.GapMsMax,
        }));
        report.Require(faults.Broken);
        return await report.WriteAsync(output);
    }

    private static async Task<string> InjectAsync(string name, Faults faults)
    {
        await Task.Delay(WarmMs);
        return await Faults.All[name](faults);
    }
}
