using TimeMachine.Core.Loop;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Network;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Recipients;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Sizes;

/// <summary>A cluster of a given size, with the product's settings and without faults.</summary>
internal sealed class SizedCluster
{
    private const int FormingSecondsMax = 600;
    private const int IdleSeconds = 3;
    private const int WebhookMs = 5;

    private readonly ClusterPlan _plan;
    private readonly Dictionary<SimNode, SimKeeper> _keepers = [];
    private long _nowUs;

    public SizedCluster(int nodeCount, int vnodeCount)
    {
        var world = new World(seed: 1);
        Run = new SimRun(world, new NodeSetup(), SwarmOf(nodeCount, vnodeCount));
        _plan = new ClusterPlan(Run);
        var checks = new JobCheckOptions { CommonClock = world.CommonClock };
        Observer = new SimObserver(1, checks, () => NodeSetup.EpochUs + world.NowUs, Violate);
        Observer.Recipients.Calm();
        Observer.Recipients.Application =
            static _ => new RecipientPlan { AfterMs = WebhookMs, Saw = SenderSaw.Status, Status = 200, IsRead = true };
        var nodes = new List<SimNode>();
        var versions = new VersionMix(Run, nodes, isMixed: false);
        for (var address = 1; address <= nodeCount; address++)
        {
            var node = new SimNode(Run, _plan, Observer) { Versions = versions, All = nodes };
            var metered = new MeteredNode(Run, _plan, node, Traffic);
            var host = Run.AddNode(address, metered);
            var stored = new StoredReplicas(host, Run.Swarm.FirstSnapshotKey);
            node.Attach(host, new MemoryRowDisk(stored, node.Meter, node.Reads));
            host.StartAfter(0);
            nodes.Add(node);
            Nodes.Add(metered);
        }
    }

    public SimRun Run { get; }

    public SimObserver Observer { get; }

    public List<MeteredNode> Nodes { get; } = [];

    public Traffic Traffic { get; } = new();

    private bool IsIdle => Nodes.TrueForAll(
        static each => each.Node.Core is { Engine.AreVNodesQuiet: true } core && core.Gate.IsConfirmed(each.Node.Now));

    public bool HasRunKeeper(SimNode node) => _keepers.ContainsKey(node);

    /// <summary>Runs until the keeper has placed all replicas and leaders, and the cluster is idle.</summary>
    public void Form()
    {
        for (int seconds = 0, idleSeconds = 0; idleSeconds < IdleSeconds; seconds++)
        {
            RunFor(1_000);
            idleSeconds = IsIdle ? idleSeconds + 1 : 0;
            WakeKeeper();
            if (seconds > FormingSecondsMax)
            {
                Violate("never-idle", $"the cluster is not idle after {FormingSecondsMax} s");
            }
        }
    }

    /// <exception cref="InvalidOperationException">The cluster has broken a rule.</exception>
    public void RunFor(int milliseconds)
    {
        _nowUs += milliseconds * 1_000L;
        Run.World.RunUntil(_nowUs);
        if (Run.World.Violations is [var violation, ..])
        {
            throw new InvalidOperationException($"{violation}");
        }
    }

    private static SwarmConfig SwarmOf(int nodeCount, int vnodeCount) => new()
    {
        NodeCount = nodeCount,
        InitialNodeCount = nodeCount,
        VNodeCount = vnodeCount,
        HasProductSettings = true,
        UsesFront = true,
        HeartbeatMs = new RaftOptions().HeartbeatMs,
        ElectionMinMs = new RaftOptions().ElectionMinMs,
        Faults = [],
        FaultsEndUs = 0,
        Intensity = 1,
        UsualLink = new LinkQuality(0, 0, 0, DelayUs: 200, JitterUs: 100, MicrosPerKib: 1),
        LogDisk = new LogDiskOptions(SegmentBytes: 1 << 20, SlotsMax: 32, BlockBytes: 512, 500, 500),
        CheckpointDisk = new CheckpointDiskOptions(1_000, 1_000),
    };

    private void WakeKeeper()
    {
        foreach (var node in Nodes.Select(static each => each.Node))
        {
            if (node.Loop is { } loop && NodeReports.LeadsSystem(loop))
            {
                _keepers.TryAdd(node, new SimKeeper(Run, _plan, node, new KeeperCalls(Run), checker: null));
                _keepers[node].Wake();
            }
        }
    }

    /// <summary>The limit of messages is meant for seven nodes. These runs count the messages instead.</summary>
    private void Violate(string rule, string text)
    {
        if (rule != "message-flood")
        {
            Run.World.Violate(rule, text);
        }
    }
}
