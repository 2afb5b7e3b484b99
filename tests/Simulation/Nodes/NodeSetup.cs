using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workers;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Builds the product's own cluster in a world: nodes, clients, recipients, checkers.</summary>
/// <param name="hasFiles">Whether the job stores are the product's own, on disks in memory.</param>
/// <param name="isMixed">Whether the nodes always begin with two versions of the program.</param>
/// <param name="hasSmallLogs">Whether runs have small logs, and enough jobs to fill them.</param>
/// <param name="isRoutine">Whether an operator performs a routine in every run.</param>
/// <param name="hasWorkers">Whether every run has pull routes and workers.</param>
public sealed class NodeSetup(
    bool hasFiles = false,
    bool isMixed = false,
    bool hasSmallLogs = false,
    bool isRoutine = false,
    bool hasWorkers = false) : ISimulationSetup
{
    /// <summary>True time of the run's start, in microseconds since 1970.</summary>
    public const long EpochUs = SimClock.EpochMs * 1_000;

    /// <summary>The address of the first client.</summary>
    internal const int FirstClient = 100;

    private const int FirstHerd = 200;
    private const int ListerCount = 3;
    private const int Producer = 300;
    private const int WorkerCount = 5;

    private string ReplayOptions => (hasFiles ? " --files" : "") + (isMixed ? " --mixed" : "")
        + (hasSmallLogs ? " --small-logs" : "") + (isRoutine ? " --routines" : "") + (hasWorkers ? " --workers" : "");

    /// <inheritdoc/>
    public ISimulationSetup ForSeed(ulong seed) => ReplayOptions switch
    {
        "" when seed % Months.MonthsSetup.Every == 0 => new Months.MonthsSetup(),
        "" when seed % DisasterSetup.Every == 0 => new DisasterSetup(),
        "" when seed % Lateness.LatenessSetup.Every == 0 => new Lateness.LatenessSetup(),
        "" when Front.FrontSetup.IsFor(seed) => new Front.FrontSetup(),
        "" when Together.TogetherSetup.IsFor(seed) => new Together.TogetherSetup(),
        "" when seed % Lateness.Lanes.LanesSetup.Every == 0 => new Lateness.Lanes.LanesSetup(),
        "" when seed % SlowDisks.SlowDiskSetup.Every == 0 => new SlowDisks.SlowDiskSetup(),
        _ => this,
    };

    /// <inheritdoc/>
    public SwarmConfig Adjust(SwarmConfig drawn) => hasSmallLogs ? Swarming.WithSmallLogs(drawn)
        : isMixed || hasFiles ? drawn
        : RoutineSwarms.Adjust(drawn, isRoutine);

    /// <inheritdoc/>
    public IClusterUnderTest Build(SimRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        var world = run.World;
        world.ReplayOptions = ReplayOptions;
        var checks = new JobCheckOptions
        {
            CommonClock = world.CommonClock,
            KeepsDead = SimNode.KeepsDead(world.Seed),
        };
        var observer = new SimObserver(
            world.Draws.Recipients.Next(), checks, () => EpochUs + world.NowUs, world.Violate);
        var (plan, nodes) = (new ClusterPlan(run), new List<SimNode>());
        var versions = new VersionMix(run, nodes, isMixed);
        for (var address = 1; address <= run.Swarm.NodeCount; address++)
        {
            var node = new SimNode(run, plan, observer) { Versions = versions };
            AddToRun(run, node, address);
            nodes.Add(node);
            if (address <= run.Swarm.InitialNodeCount)
            {
                node.Host.StartAfter(0);
            }
        }

        nodes.ForEach(node => node.All = nodes);
        bool KeepsDelivered() => world.Seed % 3 == 0;
        var options = new WorkloadOptions
        {
            ClientCount = 12,
            CommonClock = world.CommonClock,

            // In a few runs, the clients also replay jobs whose routes keep nothing.
            MayReplay = () => KeepsDelivered() || world.Seed % 25 == 0,
            StartMs = SimClock.EpochMs,
            DurationMs = (run.Swarm.FaultsEndUs / 1_000) - 5_000,
        };
        var load = new ClientLoad(world.Draws.Workload.Next(), options, observer);
        var clients = AddClients(run, plan, load, observer, options.ClientCount);
        var routes = new RouteLoad(world.Draws.Workload.Next(), observer) { AllowsOnDead = true };
        var admin = new SimAdmin(run, plan, routes, KeepsDelivered) { Race = new FenceRace(run, load, clients) };
        admin.Host = run.AddOutsider(FirstClient - 1, admin);
        AddSchedulerAndSearcher(run, plan, observer.Routes, KeepsDelivered);
        observer.Jobs.Schedules.HasMixedZones = SimZones.AreMixed(world.Seed);
        observer.Jobs.Searches.Count = counter => world.Count(counter);
        AddWorkers(run, plan, observer.Jobs.Leases);
        Flow.FlowSetup.Add(run, plan, observer);
        Hours.HoursSetup.Add(run, plan, observer);
        var driver = new ClusterDriver(run, plan, nodes);
        ColdFaults.Add(run, nodes, driver);
        var health = new GroupHealth(run, nodes);
        clients.ForEach(client => client.Health = health);
        world.AddChecker(new RunJudge(run, observer, load, driver, nodes)
        {
            Admin = admin,
            Clients = clients,
            Herd = run.Swarm.HerdSize > 0 ? AddHerd(run, plan, observer.Jobs) : null,
        });
        return driver;
    }

    /// <summary>Returns whether a seed's run has pull routes and workers.</summary>
    internal bool HasWorkers(ulong seed) => hasWorkers || seed % 4 == 2;

    private void AddToRun(SimRun run, SimNode node, int address)
    {
        var host = run.AddNode(address, node);
        var stored = new StoredReplicas(host, run.Swarm.FirstSnapshotKey);
        node.Attach(host, hasFiles
            ? new FileRowDisk(stored, run.World.Seed + (ulong)address)
            : new MemoryRowDisk(stored, node.Meter, node.Reads));
        if (hasFiles)
        {
            node.Host.CheckpointDisk.IsFixed = true;
            node.Host.LogDisk.UseFiles(run.World.Seed + (ulong)address + 1_000);
        }
    }

    private static List<SimClient> AddClients(
        SimRun run, ClusterPlan plan, ClientLoad load, SimObserver observer, int count)
    {
        var clients = new List<SimClient>();
        for (var number = 0; number < count; number++)
        {
            var client = new SimClient(run, plan, load, observer.Jobs, number);
            client.Host = run.AddOutsider(FirstClient + number, client);
            clients.Add(client);
        }

        return clients;
    }

    private static void AddSchedulerAndSearcher(SimRun run, ClusterPlan plan, RouteHistory routes, Func<bool> mayReplay)
    {
        var scheduler = new SimScheduler(run, plan, routes);
        scheduler.Host = run.AddOutsider(FirstClient - 2, scheduler);
        var searcher = new SimSearcher(run, plan, mayReplay);
        searcher.Host = run.AddOutsider(FirstClient - 3, searcher);
    }

    private void AddWorkers(SimRun run, ClusterPlan plan, LeaseChecker checker)
    {
        if (run.Swarm.HasLargeHerd || !HasWorkers(run.World.Seed))
        {
            return;
        }

        checker.Count = counter => run.World.Count(counter);
        var hasWrongClocks = run.Swarm.Faults.Any(FaultSchedule.IsClock);
        checker.ClocksRightUs = hasWrongClocks ? EpochUs + run.Swarm.FaultsEndUs + SimProducer.SettledUs : 0;
        checker.Concurrency.Limit = run.World.Seed % 3 == 0 ? 0 : 3 + (int)(run.World.Seed % 2);
        var producer = new SimProducer(run, plan, checker);
        producer.Host = run.AddOutsider(Producer, producer);
        for (var number = 1; number <= WorkerCount; number++)
        {
            var route = WorkPlan.Routes[(number + 1) % 2].Key;
            var worker = new SimWorker(run, plan, checker, route, run.World.Draws.Workers)
            {
                SendsReceipts = number > WorkerCount / 2,
            };
            worker.Host = run.AddOutsider(Producer + number, worker);
        }
    }

    private static SimHerd AddHerd(SimRun run, ClusterPlan plan, JobChecker jobs)
    {
        var herd = new SimHerd(run, jobs);
        herd.Host = run.AddOutsider(FirstHerd, herd);
        for (var number = 1; number <= ListerCount; number++)
        {
            var lister = new SimLister(run, plan, herd, jobs);
            lister.Host = run.AddOutsider(FirstHerd + number, lister);
        }

        return herd;
    }
}
