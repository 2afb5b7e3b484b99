using System.Diagnostics;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Decade;

/// <summary>The faults and the maintenance of a year, one kind in each quarter. The first node runs for the whole time.
/// The second one is restarted, and keeps its disk. The third one gets new disks.</summary>
internal sealed class DecadeFaults(AgingCluster aging, DecadeLoad load, Certificates certificates, int seed)
{
    private const string DamageLine = "is damaged or lost";
    private const long YearMs = 365 * Calendar.DayMs;
    private readonly Random _random = new(seed);

    /// <summary>How many processes the run has ended.</summary>
    public int EndCount { get; private set; }

    /// <summary>For each year, the time from the start of the second node until it was ready, in ms.</summary>
    public List<long> StartsMs { get; } = [];

    private ChaosCluster Cluster => aging.Cluster;

    private NodeProcess Restarted => Cluster.Nodes[1];

    /// <summary>Causes the fault of a quarter, and waits until the cluster is healthy again.</summary>
    /// <returns>A description.</returns>
    public async Task<string> InjectAsync(int quarter)
    {
        var year = (quarter - 1) / Calendar.QuartersPerYear;
        var description = await ((quarter % Calendar.QuartersPerYear) switch
        {
            1 => RenewAndRestartAsync(quarter, isKilled: year % 2 == 1),
            2 when year % 2 == 0 => SetAllClocksAsync(quarter),
            2 => SetOneClockAsync(),
            3 => FlipColdBitAsync(Cluster.Nodes[year % 2]),
            _ => FlipBitAndReplaceDiskAsync(),
        });
        await aging.WaitHealthyAsync();
        return description;
    }

    /// <summary>Restarts the second node.</summary>
    /// <returns>The time from its start until it was ready, in ms.</returns>
    public async Task<long> RestartAsync(bool isKilled)
    {
        await StopAsync(Restarted, isKilled);
        var watch = Stopwatch.StartNew();
        Restarted.StartAgain();
        await ChaosCluster.WaitReadyAsync(Restarted);
        return watch.ElapsedMilliseconds;
    }

    private async Task StopAsync(NodeProcess node, bool isKilled)
    {
        EndCount++;
        await ChaosCluster.WaitUntilAsync($"the permission to stop {node.Name}", async () =>
            (bool)(await aging.AskAsync("GET", $"/cluster/nodes/{node.Name}/may-stop"))["may_stop"]!);
        await (isKilled ? node.KillAndStopAsync() : node.StopAsync());
    }

    private async Task<string> RenewAndRestartAsync(int quarter, bool isKilled)
    {
        var replacesAuthority = quarter > 1 && quarter % Certificates.AuthorityQuarters == 1;
        if (replacesAuthority)
        {
            await AgingCluster.WaitForHealthAsync(Restarted, "the authority of the cluster certificate expires");
            await certificates.ReplaceAuthorityAsync(Cluster, quarter);
        }
        else
        {
            await certificates.RenewAsync(Cluster);
        }

        StartsMs.Add(await RestartAsync(isKilled));
        return $"{(replacesAuthority ? "a new authority" : "new certificates")}, and a start in {StartsMs[^1]:N0} ms";
    }

    /// <summary>The wrong clocks never reach the next quarter, because its jobs would become due.</summary>
    private async Task<string> SetAllClocksAsync(int quarter)
    {
        var aheadMs = 30 * Calendar.DayMs;
        await SetClocksAsync(Cluster.Nodes, aheadMs);
        var retried = await load.BeginRetryAsync(quarter);
        await SetClocksAsync(Cluster.Nodes, -7 * YearMs);
        await SetClocksAsync(Cluster.Nodes, 0);

        // These steps end long before the time that the clocks have shown.
        var correctedMs = aging.Calendar.NowMs;
        await aging.PassUntilAsync(() => Task.FromResult(load.WasRetried(retried) ? null : "the retry"));
        await aging.PassUntilAsync(() => Task.FromResult(load.HasRunSince(correctedMs) ? null : "the schedule"));
        return "all clocks were 30 days ahead, and then 7 years behind";
    }

    /// <summary>The node starts while its clock is ahead, but within the dates of the certificates.</summary>
    private async Task<string> SetOneClockAsync()
    {
        await SetClocksAsync([Restarted], 5 * YearMs);
        await SetClocksAsync([Restarted], 0);
        await StopAsync(Restarted, isKilled: false);
        Restarted.Machine.SetWallError(200 * Calendar.DayMs);
        Restarted.StartAgain();
        await ChaosCluster.WaitUntilAsync(
            $"{Restarted.Name} to join", async () => await Restarted.ReadAsync("/cluster") is not null);
        await SetClocksAsync([Restarted], 0);
        await RestartAsync(isKilled: true);
        return $"the clock of {Restarted.Name} was 5 years ahead, and 200 days at a start";
    }

    /// <summary>Sets the clocks, and requires that each node then serves requests without a retry.</summary>
    private async Task SetClocksAsync(IEnumerable<NodeProcess> wrong, long errorMs)
    {
        foreach (var node in wrong)
        {
            node.Machine.SetWallError(errorMs);
        }

        // The nodes follow a step within seconds.
        await Task.Delay(TimeSpan.FromSeconds(3));
        foreach (var node in Cluster.Nodes)
        {
            var unused = $"unused{_random.Next()}";
            await node.AskAsync("GET", $"/job/{RunJobs.Database}/{unused}");
            await node.AskAsync("GET", $"/route/{unused}");
        }
    }

    private async Task<string> FlipColdBitAsync(NodeProcess node)
    {
        var vnode = _random.Next(DecadeRun.VNodes);
        var damageCount = FlipBit(node, vnode);
        await AwaitRepairAsync(node, damageCount);
        return $"a bit flipped in vnode {vnode} on {node.Name}";
    }

    /// <summary>Damages the leader before it fills the new disk, so only one replica has intact rows.</summary>
    private async Task<string> FlipBitAndReplaceDiskAsync()
    {
        var replaced = Cluster.Nodes[2];
        await StopAsync(replaced, isKilled: false);
        Directory.Delete(Path.Combine(replaced.Directory, "data"), recursive: true);
        Directory.Delete(Path.Combine(replaced.Directory, "raft"), recursive: true);
        var (vnode, leader) = (await Cluster.LeadersAsync()).Index()
            .First(led => led.Item is not null && led.Item != replaced);
        var damageCount = FlipBit(leader!, vnode);
        replaced.StartAgain();
        await ChaosCluster.WaitReadyAsync(replaced);
        await AwaitRepairAsync(leader!, damageCount);
        return $"a new disk on {replaced.Name}, while a bit had flipped in vnode {vnode} on its leader {leader!.Name}";
    }

    /// <summary>Flips a bit in the largest file of a replica's rows.</summary>
    /// <returns>How often the node has reported damage so far.</returns>
    private int FlipBit(NodeProcess node, int vnode)
    {
        var damageCount = node.CountLines(DamageLine);
        var largest = new DirectoryInfo(Path.Combine(node.Directory, "data", "store"))
            .GetDirectories($"{vnode + 1}-*")
            .Single()
            .GetFiles("*.data.z", SearchOption.AllDirectories)
            .MaxBy(static file => file.Length)!;
        using var file = largest.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        file.Position = _random.NextInt64(file.Length);
        var flipped = file.ReadByte() ^ (1 << _random.Next(8));
        file.Position--;
        file.WriteByte((byte)flipped);
        return damageCount;
    }

    /// <summary>Waits until the node reports the damage. A week makes a scrub due, but not an erasure.</summary>
    private async Task AwaitRepairAsync(NodeProcess node, int damageCount)
    {
        if (node.CountLines(DamageLine) == damageCount)
        {
            aging.Pass(7 * Calendar.DayMs);
        }

        await aging.PassUntilAsync(() => Task.FromResult(
            node.CountLines(DamageLine) > damageCount ? null : $"{node.Name} to find the flipped bit"));
    }
}
