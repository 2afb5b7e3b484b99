using System.Diagnostics;
using System.Globalization;
using Microsoft.Data.Sqlite;

namespace TimeMachine.Chaos;

/// <summary>Injects faults into a cluster under load. Each method returns a text for the report.</summary>
internal sealed class Faults(ChaosOptions options, ChaosCluster cluster, Ledger ledger, Report report)
{
    /// <summary>The run in which disks hang.</summary>
    public const string Disk = "disk";

    private const int HangMs = 10_000;
    private const int CreatesMs = 500;

    /// <summary>The exit status of a node whose version cannot read the cluster's feature level.</summary>
    private const int TooOldStatus = 3;

    /// <summary>The runs by name.</summary>
    public static readonly IReadOnlyDictionary<string, Func<Faults, Task<string>>> All =
        new Dictionary<string, Func<Faults, Task<string>>>(StringComparer.Ordinal)
        {
            ["none"] = static faults => Task.FromResult("nothing is done"),
            ["kill"] = static faults => faults.KillAsync(),
            ["rolling"] = static faults => faults.RollAsync(),
            ["upgrade"] = static faults => faults.UpgradeAsync(),
            ["sql"] = static faults => faults.LoseSqlAsync(),
            ["join"] = static faults => faults.JoinAndRemoveAsync(),
            ["all"] = static faults => faults.Processes.KillAllAsync(),
            ["crash"] = static faults => faults.Processes.KillAllTwiceAsync(),
            ["freeze"] = static faults => faults.Processes.FreezeAsync(faults.RequireProgressAsync),
            ["starve"] = static faults => faults.Processes.StarveAsync(),
            ["log"] = static faults => faults.LoseLogAsync(),
            ["copy"] = static faults => faults.RestoreCopyAsync(),
            [Disk] = static faults => faults.HangDisksAsync(),
        };

    private Routines.ProcessRoutines Processes => new(cluster, report);

    /// <summary>Kills the node with most leaders, and starts it again once the others have done its work.</summary>
    private async Task<string> KillAsync()
    {
        var node = await cluster.MostLeadersAsync();
        await node.KillAndStopAsync();
        await RequireProgressAsync();
        var watch = Stopwatch.StartNew();
        await StartAgainAsync(node);
        report.Compare(Slowdown.Start, watch.ElapsedMilliseconds, cluster.FirstStartMs);
        return $"{node.Name} was killed, and has caught up";
    }

    /// <summary>Restarts one node after the other, gracefully. Older nodes get the present version.</summary>
    private async Task<string> RollAsync()
    {
        var watch = Stopwatch.StartNew();
        var change = cluster.Nodes.All(static node => node.IsOlder) ? "upgraded" : "restarted";
        foreach (var node in cluster.Nodes.ToList())
        {
            await cluster.StopAsync(node);
            await RequireProgressAsync();
            node.IsOlder = false;
            await StartAgainAsync(node);
        }

        return string.Create(
            CultureInfo.InvariantCulture, $"all nodes {change} within {watch.Elapsed.TotalSeconds:F1} s");
    }

    /// <summary>Upgrades one node after the other. The cluster's feature level waits for the last one. Until then a
    /// node can go back to the older version, afterwards it must not start with it.</summary>
    private async Task<string> UpgradeAsync()
    {
        var watch = Stopwatch.StartNew();
        var before = await cluster.LevelAsync();
        var first = cluster.Nodes[0];
        foreach (var isOlder in new[] { false, true })
        {
            first.IsOlder = isOlder;
            await cluster.RestartAsync(first);
            await ChaosCluster.WaitReadyAsync(first);
        }

        foreach (var node in cluster.Nodes.ToList())
        {
            report.Require(await cluster.LevelAsync() == before, $"the level rose before {node.Name} was upgraded");
            node.IsOlder = false;
            await cluster.RestartAsync(node);
            await ChaosCluster.WaitReadyAsync(node);
        }

        var upgraded = watch.Elapsed;
        await cluster.WaitLevelAboveAsync(before);
        var raised = watch.Elapsed - upgraded;
        var last = cluster.Nodes[^1];
        last.IsOlder = true;
        await cluster.RestartAsync(last);
        await ChaosCluster.WaitEndedAsync(last, TooOldStatus);
        last.IsOlder = false;
        await ChaosCluster.WaitReadyAsync(last);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"all nodes upgraded within {upgraded.TotalSeconds:F1} s, the level rose {raised.TotalSeconds:F1} s later; "
            + $"a node went back before, and could not start with the older version afterwards");
    }

    /// <summary>Stops the database, and kills a node meanwhile.</summary>
    private async Task<string> LoseSqlAsync()
    {
        await StopSqlAsync(async () =>
        {
            var pause = TimeSpan.FromSeconds(options.SqlSeconds / 2.0);
            await Task.Delay(pause);
            await cluster.KillAsync(await cluster.MostLeadersAsync());
            await Task.WhenAll(Task.Delay(pause), RequireProgressAsync());
        });
        await cluster.WaitReadyAsync();
        return string.Create(
            CultureInfo.InvariantCulture,
            $"the database was away for {options.SqlSeconds} s, a node was killed meanwhile; all ready again");
    }

    /// <summary>Adds a node to the cluster, and removes another one.</summary>
    private async Task<string> JoinAndRemoveAsync()
    {
        var watch = Stopwatch.StartNew();
        var joining = cluster.Add(joinsByItself: true);
        await cluster.WaitAsync($"replicas and leaders on {joining.Name}", view =>
            view.Find(joining.Name) is { LeaderCount: > 0, ReplicaCount: > 0 });
        var joined = watch.Elapsed;
        var leaving = cluster.Nodes[0];
        await cluster.Client.SendAsync(
            new RestRequest(HttpMethod.Post, "/cluster/remove", $$"""{"node_id":"{{leaving.Name}}"}"""));
        await cluster.WaitAsync($"an empty {leaving.Name}", view =>
            view.Find(leaving.Name) is null or { IsPlanned: false, ReplicaCount: 0 });
        var left = watch.Elapsed - joined;
        await cluster.RemoveAsync(leaving);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{joining.Name} had its share after {joined.TotalSeconds:F1} s, {leaving.Name} was empty after "
            + $"{left.TotalSeconds:F1} s more");
    }

    /// <summary>Restarts the node with most leaders without its log; its peers fill it again.</summary>
    private async Task<string> LoseLogAsync()
    {
        var node = await cluster.MostLeadersAsync();
        var stoppedMs = ledger.NowMs;
        await cluster.StopAsync(node);
        node.Move("raft", "raft-away");
        await StartAgainAsync(node);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{node.Name} lost its log, and had everything again after {ledger.NowMs - stoppedMs} ms");
    }

    /// <summary>Replaces both directories of a node by an older copy, as a restored snapshot of its machine does. Its
    /// peers fill it again.</summary>
    private async Task<string> RestoreCopyAsync()
    {
        string[] directories = ["data", "raft"];
        var node = await cluster.MostLeadersAsync();
        await cluster.StopAsync(node);
        Array.ForEach(directories, directory => node.Copy(directory, directory + "-copy"));
        await StartAgainAsync(node);
        await cluster.StopAsync(node);
        Array.ForEach(directories, directory => node.Move(directory + "-copy", directory));
        var restoredMs = ledger.NowMs;
        await StartAgainAsync(node);
        report.Require(
            Directory.Exists(Path.Combine(node.Directory, "raft", "set-aside-1")), "an older copy went unnoticed");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{node.Name} got an older copy, and had everything again after {ledger.NowMs - restoredMs} ms");
    }

    /// <summary>Lets syncs hang, first those of a node's log, then those of a node's job stores.</summary>
    private async Task<string> HangDisksAsync()
    {
        var said = new List<string>();
        foreach (var isLog in (bool[])[true, false])
        {
            var node = await cluster.MostLeadersAsync();
            Action<bool> hang = isLog ? node.Machine.HangLog : node.Machine.HangData;
            var begunMs = ledger.NowMs;
            hang(true);
            if (isLog)
            {
                await cluster.WaitAsync("other leaders", view =>
                    view.IsComplete && view.VNodes.All(vnode => vnode.Leader != node.Name));
                report.Compare(Slowdown.Recovery, ledger.NowMs - begunMs, ledger.LatenessIn(0, begunMs).P99Ms);
            }

            await Task.WhenAll(Task.Delay(HangMs), RequireProgressAsync());
            hang(false);
            await ChaosCluster.WaitReadyAsync(node);
            await cluster.WaitCaughtUpAsync(node);
            said.Add($"the {(isLog ? "log" : "data")} disk of {node.Name} hung");
            report.Require(node.Restarts == 0, "a hanging disk ended a node");
        }

        return string.Join("; ", said);
    }

    /// <summary>Lets the fault last until jobs that were created during it have come, and all earlier ones.</summary>
    private async Task RequireProgressAsync() => report.Require(
        await ledger.WaitDueAsync(ledger.NowMs + Load.LeadMs + CreatesMs), "jobs waited for the end of the fault");

    private async Task StartAgainAsync(NodeProcess node)
    {
        node.StartAgain();
        await ChaosCluster.WaitReadyAsync(node);
        await cluster.WaitCaughtUpAsync(node);
    }

    private async Task StopSqlAsync(Func<Task> meanwhile)
    {
        if (options.Postgres is not null)
        {
            await ShellAsync(options.SqlStop!);
            await meanwhile();
            await ShellAsync(options.SqlStart!);
            return;
        }

        // A database file cannot be stopped, but a lock prevents all other writes.
        await using var sql = new SqliteConnection($"Data Source={cluster.SqlFile};Pooling=False");
        await sql.OpenAsync();
        await using var transaction = sql.BeginTransaction(deferred: false);
        await meanwhile();
        await transaction.RollbackAsync();
    }

    private static async Task ShellAsync(string command)
    {
        using var process = Process.Start("/bin/sh", ["-c", command]);
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"'{command}' ended with status {process.ExitCode}");
        }
    }
}
