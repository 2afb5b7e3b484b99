using TimeMachine.Chaos.Decade;
using TimeMachine.Chaos.Imports;
using TimeMachine.Chaos.Lanes;
using TimeMachine.Chaos.Links;
using TimeMachine.Chaos.Memory;
using TimeMachine.Chaos.Routines;
using TimeMachine.Chaos.Soak;
using TimeMachine.Chaos.Workers;

namespace TimeMachine.Chaos;

/// <summary>All runs by name. Each has its own cluster, and returns whether all checks passed.</summary>
internal static class Runs
{
    /// <summary>The runs.</summary>
    public static readonly IReadOnlyDictionary<string, Func<ChaosOptions, TextWriter, Task<bool>>> All =
        new Dictionary<string, Func<ChaosOptions, TextWriter, Task<bool>>>(
            Faults.All.Keys.Select(static fault => KeyValuePair.Create(fault, OfFault(fault))), StringComparer.Ordinal)
        {
            [LimitsRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new LimitsRun(options, cluster, output).RunAsync()),
            [HangRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new HangRun(options, cluster, output).RunAsync()),
            [SlowRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new SlowRun(options, cluster, output).RunAsync()),
            [SilentRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new SilentRun(options, cluster, output).RunAsync()),
            [AwayRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new AwayRun(options, cluster, output).RunAsync()),
            [FailingRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new FailingRun(options, cluster, output).RunAsync()),
            [SchedulesRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new SchedulesRun(options, cluster, output).RunAsync()),
            [BusyRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new BusyRun(options, cluster, output).RunAsync()),
            [ClocksRun.Name] = static (options, output) =>
                AloneAsync(
                    options, cluster => new ClocksRun(options, cluster, output).RunAsync(), hasMachines: true),
            [LogsRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new LogsRun(options, cluster, output).RunAsync()),
            [DescriptorsRun.Name] = static (options, output) =>
                AloneAsync(
                    options with { Settings = DescriptorsRun.Settings },
                    cluster => new DescriptorsRun(options, cluster, output).RunAsync()),
            [BackupRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new BackupRun(
                    options, cluster, options.FirstPort + PortsOfCluster, output).RunAsync()),
            [LanesRun.Name] = static (options, output) =>
                AloneAsync(options with { StartsOlder = options.OlderSilo is not null }, cluster => new LanesRun(
                    options, cluster, options.FirstPort + PortsOfCluster, output).RunAsync()),
            [RedriveRun.Name] = static (options, output) => AloneAsync(
                options with { VNodes = RedriveRun.VNodes },
                cluster => new RedriveRun(options, cluster, output).RunAsync()),
            [LostMajorityRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new LostMajorityRun(options, cluster, output).RunAsync()),
            [ImportRun.Name] = static (options, output) =>
                AloneAsync(options with { Nodes = 1 }, cluster => new ImportRun(options, cluster, output).RunAsync()),
            [SoakRun.Name] = static (options, output) =>
                AloneAsync(SoakRun.Adapt(options), cluster => new SoakRun(options, cluster, output).RunAsync()),
            [FleetRun.Name] = static (options, output) => AloneAsync(
                options with { ApiKey = FleetRun.Key }, cluster => new FleetRun(options, cluster, output).RunAsync()),
            [DecadeRun.Name] = DecadeRun.RunAsync,
            [LinksRun.Name] = LinksRun.RunAsync,
            [DrainsRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new DrainsRun(options, cluster, output).RunAsync()),
            [MemoryRun.Name] = MemoryRun.RunAsync,
            [ManualRun.Name] = static (options, output) => ManualRun.RunAsync(options.Directory, output),
            [ClosesRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new ClosesRun(options, cluster, output).RunAsync()),
            [WorkersRun.Name] = static (options, output) =>
                AloneAsync(options, cluster => new WorkersRun(options, cluster, output).KillNodesAsync()),
            [WorkersRun.Killed] = static (options, output) =>
                AloneAsync(options, cluster => new WorkersRun(options, cluster, output).KillWorkersAsync()),
            [SqlRoutine.Empty] = static (options, output) =>
                AloneAsync(options, cluster => new SqlRoutine(options, cluster, output).RunAsync(SqlRoutine.Empty)),
            [SqlRoutine.Older] = static (options, output) =>
                AloneAsync(options, cluster => new SqlRoutine(options, cluster, output).RunAsync(SqlRoutine.Older)),
            [NodeRoutines.Disks] = Routine.Of(NodeRoutines.Disks, NodeRoutines.ReplaceDisksAsync),
            [NodeRoutines.Addresses] = Routine.Of(
                NodeRoutines.Addresses, NodeRoutines.ChangeAddressesAsync, mustBeUnnoticed: true),
            [PlanRoutines.Scale] = PlanRoutines.ScaleAsync,
            [PlanRoutines.NodeGone] = PlanRoutines.LoseNodeAsync,
            [PlanRoutines.ZoneGone] = PlanRoutines.LoseZoneAsync,
        };

    /// <summary>A cluster has at most nine nodes with three ports each.</summary>
    private const int PortsOfCluster = 27;

    private static Func<ChaosOptions, TextWriter, Task<bool>> OfFault(string fault) =>
        (options, output) => new ChaosRun(options, output).RunAsync(fault);

    private static async Task<bool> AloneAsync(
        ChaosOptions options, Func<ChaosCluster, Task<bool>> run, bool hasMachines = false)
    {
        using var cluster = await ChaosCluster.StartAsync(options, hasMachines);
        return await run(cluster);
    }
}
