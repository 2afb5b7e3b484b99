using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Metrics;
using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Placement;
using TimeMachine.Grains.RaftLog;
using TimeMachine.Grains.Routing;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Opens the node: waits for its name and its number, recovers its disk, and connects its parts. Each public
/// method opens one of the <see cref="NodeSteps"/>, and may rely on the steps that this one needs.</summary>
internal sealed partial class NodeOpener(
    NodeServiceOptions options,
    LocalNode local,
    PlanClient plans,
    FormatMigration migration,
    PeerLinks peers,
    LocalRouter router,
    LocalAttempts attempts,
    HistoryLoop history,
    NodeMetrics metrics,
    MemoryBudget memory,
    MemoryGauges gauges,
    Readiness readiness,
    StartingPace pace,
    NodeExit exit,
    IGrainFactory grains,
    TimeProvider time,
    ILogger<NodeOpener> log) : IDisposable
{
    private static readonly TimeSpan NameWaitMax = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan NamePoll = TimeSpan.FromMilliseconds(100);

    private readonly WorkerProcessFiles? _processes = options.Use == NodeUse.Alone
        ? new(Path.GetFullPath(Path.Combine(options.Node.DataDirectory, "..", "workers")), time, log)
        : null;

    private readonly RealFileSystem _files = RealFileSystem.EndingTheProcess(options.HasDescriptorForFile);
    private ClusterPlan? _plan;
    private NodeMachineOptions? _machine;

    /// <summary>Null until the disk is open. Other classes get it from <see cref="LocalNode"/>, after its check.
    /// </summary>
    public NodeHost? Host { get; private set; }

    public bool HasProcessEnded(ulong process) => _processes?.HasEnded(process) == true;

    public void Dispose() => _processes?.Dispose();

    /// <summary>Waits until no other process is active under this node's name. After a node was moved to another
    /// address, its previous process may still count as active for some seconds.</summary>
    /// <exception cref="NameInUseException">Another process is still active after 20 s.</exception>
    public async Task WaitForNameAsync(CancellationToken token)
    {
        var since = time.GetTimestamp();
        while (local.Membership.CurrentSnapshot.Find(local.Name) is { } owner && !owner.Equals(local.Silo))
        {
            readiness.Note($"another process is active as '{local.Name}' at {owner.Endpoint}");
            if (time.GetElapsedTime(since) > NameWaitMax)
            {
                throw new NameInUseException(
                    $"Another process is active as '{local.Name}' at {owner.Endpoint}. Stop that one, or give this "
                    + "node another name (TimeMachine:Node:Name) and empty directories.");
            }

            await Task.Delay(NamePoll, time, token);
        }
    }

    public Task ListenAsync()
    {
        peers.Listen(local.Silo.Endpoint.Address);
        return Task.CompletedTask;
    }

    /// <summary>Registers the node, and waits until the cluster is formed, unless this node is to form it.</summary>
    public async Task WaitForPlanAsync(CancellationToken token)
    {
        var plan = await plans.RegisterAsync(token);
        pace.Restart();
        while (!plan.IsFormed && plan.FormedBy != local.Name)
        {
            readiness.Note($"'{plan.FormedBy}' has not formed the cluster yet");
            await Task.Delay(pace.PauseOf(PlanClient.Retry), time, token);
            plan = await plans.RegisterAsync(token);
        }

        Use(plan);
    }

    /// <summary>Converts old files, and raises the plan of old data to the floor. That keeps older releases out, and
    /// lets the other new nodes start.</summary>
    public async Task MigrateAsync(CancellationToken token)
    {
        readiness.Note("the node reads its disk");
        OfflineRepair.CheckFinished(_machine!, _files);
        CheckOnlyCopy(_machine!, _plan!);
        if (migration.Run(_machine!, _files, token) || _plan!.Level is > 0 and < ClusterPlan.LevelFloor)
        {
            Use(await plans.RaiseToFloorAsync(token));
        }
    }

    public Task OpenDiskAsync()
    {
        history.Load(_plan!.Find(local.Name)!);
        Host = new NodeHost(_machine!, _files, peers, attempts.CreateSender, time, exit.Fail);
        return Task.CompletedTask;
    }

    public async Task ConfirmClusterAsync(CancellationToken token)
    {
        if (_machine!.Forms)
        {
            _plan = await plans.ConfirmFormedAsync(Host!, token);
        }

        await CheckKnownAsync(Host!, _plan!);
    }

    /// <summary>Passes the host and the plan to <see cref="LocalNode"/>, the links, the router and the metrics.
    /// </summary>
    public Task PublishAsync()
    {
        var host = Host!;
        var plan = _plan!;
        var self = _machine!.Self;
        var opened = new JobRouter(local, peers, self, grains, PlanChange.MapOf(plan), time)
        {
            WaitingBytesMax = memory.BytesOf(MemoryPart.Requests),
        };
        local.Plan = plan;
        peers.Learn(plan);
        metrics.Observe(host, () => history.ErasureAgeMs);
        metrics.Observe(host, peers);
        metrics.Observe(host, gauges);
        gauges.Observe(MemoryPart.Requests, () => opened.WaitingBytes);
        local.Host = host;
        router.Open(opened);
        pace.Restart();
        readiness.Note("the node waits for the cluster");
        LogOpened(local.Name, self.Value, plan.Revision);
        LogMemory(memory.Limit.Mib, memory.Limit.Source);
        LogTimeZones(options.TimeZones.Version);
        return Task.CompletedTask;
    }

    /// <summary>Checks that the plan has all nodes of this disk's groups. If one is missing, the plan was lost, and the
    /// node numbers that it assigns may already be in use.</summary>
    private static async Task CheckKnownAsync(NodeHost host, ClusterPlan plan)
    {
        var members = await host.ListMembersAsync();
        var identity = await host.ReadIdentityAsync();

        // The earlier check misses a disk that has lost its copy of the plan, or starts under another name.
        var own = members.FindAll(member => identity.Owns(member.Replica));
        if (own.Exists(member => plan.ForgottenIds.Contains(member.Node.Value)))
        {
            throw new InvalidDataException(
                "This disk belongs to a node that the cluster has forgotten. Start the node with empty directories.");
        }

        var unknown = members.Select(static member => member.Node.Value).Except(plan.ForgottenIds)
            .FirstOrDefault(node => !plan.Nodes.Exists(known => known.Id == node));
        if (unknown != 0)
        {
            throw new InvalidDataException(
                $"The groups on this disk have members on node {unknown}, and the cluster's plan does not know it: the "
                + "plan was lost. Restore the database that it was in.");
        }
    }

    /// <summary>An empty node waits until others fill it, and the only node of a cluster would wait forever.</summary>
    private void CheckOnlyCopy(NodeMachineOptions node, ClusterPlan plan)
    {
        if (plan is { IsFormed: true, Nodes.Count: 1 } && !ClusterCopy.IsUsed(node.DataDirectory)
            && !_files.DirectoryExists(Path.Combine(node.DataDirectory, NodeDisk.StoreDirectory))
            && !LogDirectory.HasSlots(_files, node.LogDirectory))
        {
            var afterLoss = options.Use == NodeUse.Cluster
                ? "save the encryption key, start with an empty SQL database (for SQLite, move cluster.db away), and "
                    + "restore a backup: see docs/backup.md"
                : "move the local node's whole directory away, and restore a backup: see docs/guide/damage.md";
            throw new InvalidDataException(
                $"This is the only node of its cluster, but '{node.DataDirectory}' and '{node.LogDirectory}' have no "
                + "data. Nothing was changed. Mount their volumes, or put the directories back. If they are lost, "
                + $"{afterLoss}.");
        }
    }

    private void Use(ClusterPlan plan)
    {
        _plan = plan;
        _machine = OptionsOf(plan, new NodeId(plan.Find(local.Name)!.Id), forms: !plan.IsFormed).Within(memory);
    }

    private NodeMachineOptions OptionsOf(ClusterPlan plan, NodeId self, bool forms)
    {
        var sizes = options.Log.ToOptions(0);
        return new NodeMachineOptions
        {
            Self = self,
            DataDirectory = Path.GetFullPath(options.Node.DataDirectory),
            LogDirectory = Path.GetFullPath(options.Node.LogDirectory),
            RepairCommand = RepairCommand.Of(options),
            Log = sizes with { GrowsWithLoad = options.Use != NodeUse.Cluster },
            OnBuildingIndex = LogBuildingIndex,
            Node = new NodeOptions
            {
                VNodeCount = plan.VNodeCount,
                Databases = options.DatabaseDefaults.ToDefaults(options.DatabaseMaxima),
                TimeZones = options.TimeZones,
                WorkerProcesses = _processes,
                AreSchedulesHeld = options.AreSchedulesHeld,
                Checkpoints = options.Checkpoints.ToOptions(),
                Scrub = options.JobStore.ToScrubOptions(),
                Trigger = new TriggerOptions
                {
                    ConnectionsPerRouteMax = options.Webhooks.ConnectionsPerRouteMax,
                    IsInspected = options.Use == NodeUse.Inspection,
                },
                System = new SystemOptions
                {
                    // A level in the plan proves that the first start is over, even if this node has lost its replica.
                    ExpectedNodes = plan.Level > 0 ? 1 : options.Node.ExpectedNodes,
                    IsAlone = options.Use != NodeUse.Cluster,
                    KeepsLevel = options.Use == NodeUse.Inspection,
                },
                Engine = new EngineOptions
                {
                    LevelMax = local.LevelMax,
                    BatchBytesMax = PeerLinks.BatchBytesMax,
                    PayloadBytesMax = Math.Min(new EngineOptions().PayloadBytesMax, sizes.PayloadBytesMax),
                },
            },
            JobStore = options.JobStore,
            Observer = new DamageLog(log, time, RepairCommand.Of(options)),
            Forms = forms,
            Generations = plan.Generations,
            Known = plan.Find(local.Name) is { } known && !options.Node.AcceptsOlderCopy
                ? new DiskMark(known.Disk, known.Batch)
                : default,
            Seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))),
        };
    }

    [LoggerMessage(LogLevel.Information, "Node {Node} has started with id {NodeId}, plan revision {Revision}.")]
    private partial void LogOpened(string node, int nodeId, int revision);

    [LoggerMessage(LogLevel.Information, "The node's memory budget is {LimitMib} MiB ({Source}).")]
    private partial void LogMemory(long limitMib, string source);

    [LoggerMessage(LogLevel.Information, "Schedules use the time-zone data {Version}.")]
    private partial void LogTimeZones(string version);

    [LoggerMessage(LogLevel.Information, "Building {Path}: it is damaged, or its rows are from an older version.")]
    private partial void LogBuildingIndex(string path);
}
