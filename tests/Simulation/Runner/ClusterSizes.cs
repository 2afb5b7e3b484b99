using TimeMachine.Core.Loop;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Network;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Runner;

/// <summary>Measures what one node needs in idle clusters of several sizes, with the product's timeouts.</summary>
/// <remarks>Messages are those of the peer links, without the calls of Orleans. Memory is the state of Core, without
/// job stores, sockets and the runtime.</remarks>
internal sealed class ClusterSizes
{
    private const long SecondUs = 1_000_000;
    private const int FormingSecondsMax = 600;
    private const int MeasuredSeconds = 3;

    private readonly SimRun _run;
    private readonly ClusterPlan _plan;
    private readonly List<SimNode> _nodes = [];
    private readonly Dictionary<SimNode, SimKeeper> _keepers = [];
    private int _seconds;

    private ClusterSizes(int nodeCount, int vnodeCount)
    {
        var world = new World(seed: 1);
        _run = new SimRun(world, new NodeSetup(), SwarmOf(nodeCount, vnodeCount));
        _plan = new ClusterPlan(_run);
        var checks = new JobCheckOptions { CommonClock = world.CommonClock };
        var observer = new SimObserver(1, checks, () => NodeSetup.EpochUs + world.NowUs, Violate);
        var versions = new VersionMix(_run, _nodes, isMixed: false);
        for (var address = 1; address <= nodeCount; address++)
        {
            var node = new SimNode(_run, _plan, observer) { Versions = versions, All = _nodes };
            var host = _run.AddNode(address, node);
            var stored = new StoredReplicas(host, _run.Swarm.FirstSnapshotKey);
            node.Attach(host, new MemoryRowDisk(stored, node.Meter, node.Reads));
            host.StartAfter(0);
            _nodes.Add(node);
        }
    }

    private bool IsIdle => _nodes.TrueForAll(
        static node => node.Core is { Engine.AreVNodesQuiet: true } core && core.Gate.IsConfirmed(node.Now));

    /// <summary>Prints a line for each size. Returns false if a cluster broke a rule, or never became idle.</summary>
    public static bool Print(Action<string> print)
    {
        print("Each figure is for one node: the median, and after a slash the maximum.");
        print($"{"nodes",5}{"vnodes",8}{"replicas",12}{"peers",10}{"messages/s",16}{"KiB/s",12}{"memory KiB",12}");
        (int Nodes, int VNodes)[] sizes = [(3, 64), (3, 1_024), (9, 1_024), (64, 1_024)];
        foreach (var (nodeCount, vnodeCount) in sizes)
        {
            var cluster = new ClusterSizes(nodeCount, vnodeCount);
            var figures = cluster.TryForm() ? cluster.MeasureTraffic() + $"{cluster.MeasureMemoryKib(),12}" : "";
            print($"{nodeCount,5}{vnodeCount,8}{figures}");
            if (cluster._run.World.Violations is [var violation, ..])
            {
                print($"FAILED: {violation}");
                return false;
            }
        }

        return true;
    }

    private static SwarmConfig SwarmOf(int nodeCount, int vnodeCount) => new()
    {
        NodeCount = nodeCount,
        InitialNodeCount = nodeCount,
        VNodeCount = vnodeCount,
        HeartbeatMs = new RaftOptions().HeartbeatMs,
        ElectionMinMs = new RaftOptions().ElectionMinMs,
        Faults = [],
        FaultsEndUs = 0,
        Intensity = 1,
        UsualLink = new LinkQuality(0, 0, 0, DelayUs: 200, JitterUs: 100, MicrosPerKib: 1),
        LogDisk = new LogDiskOptions(SegmentBytes: 1 << 20, SlotsMax: 32, BlockBytes: 512, 500, 500),
        CheckpointDisk = new CheckpointDiskOptions(1_000, 1_000),
    };

    /// <summary>The limit of messages is meant for seven nodes. This command prints their number instead.</summary>
    private void Violate(string rule, string text)
    {
        if (rule != "message-flood")
        {
            _run.World.Violate(rule, text);
        }
    }

    private bool TryForm()
    {
        for (var idleSeconds = 0; idleSeconds < MeasuredSeconds && _run.World.Violations.Count == 0;)
        {
            RunFor(seconds: 1);
            idleSeconds = IsIdle ? idleSeconds + 1 : 0;
            foreach (var node in _nodes.Where(static node => node.Loop is { } loop && NodeReports.LeadsSystem(loop)))
            {
                _keepers.TryAdd(node, new SimKeeper(_run, _plan, node, new KeeperCalls(_run), checker: null));
                _keepers[node].Wake();
            }

            if (_seconds > FormingSecondsMax)
            {
                Violate("never-idle", $"the cluster is not idle after {FormingSecondsMax} s");
            }
        }

        return _run.World.Violations.Count == 0;
    }

    private string MeasureTraffic()
    {
        var sent = new List<(int From, int To, int Bytes)>();
        _run.Network.Sending = (from, to, bytes) => sent.Add((from, to, bytes));
        RunFor(MeasuredSeconds);
        _run.Network.Sending = null;
        var byNode = sent.GroupBy(static message => message.From).ToList();
        return $"{Spread(_nodes.Select(static node => node.Core!.Replicas.Count)),12}"
            + $"{Spread(byNode.Select(static all => all.DistinctBy(static one => one.To).Count())),10}"
            + $"{Spread(byNode.Select(static all => all.Count() / MeasuredSeconds)),16}"
            + $"{Spread(byNode.Select(static all => all.Sum(static one => one.Bytes) / MeasuredSeconds / 1_024)),12}";

        static string Spread(IEnumerable<int> values)
        {
            var sorted = values.Order().ToList();
            return $"{sorted[sorted.Count / 2]}/{sorted[^1]}";
        }
    }

    /// <summary>Kills the nodes that never ran a keeper, and returns the mean of the memory that this frees.</summary>
    private long MeasureMemoryKib()
    {
        var killed = _nodes.FindAll(node => !_keepers.ContainsKey(node));
        var before = GC.GetTotalMemory(forceFullCollection: true);
        killed.ForEach(static node => node.Host.Crash(CrashKind.ProcessKill));
        return (before - GC.GetTotalMemory(forceFullCollection: true)) / killed.Count / 1_024;
    }

    private void RunFor(int seconds)
    {
        _seconds += seconds;
        _run.World.RunUntil(_seconds * SecondUs);
    }
}
