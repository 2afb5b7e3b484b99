using TimeMachine.Core.Cluster;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Cluster;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>How the cluster of a run is formed, and the planned placement of its vnodes.</summary>
public sealed class ClusterPlan
{
    private readonly SimRun _run;
    private KeeperPlan? _forKeeper;

    /// <summary>Plans the formation by the initial nodes.</summary>
    public ClusterPlan(SimRun run)
    {
        _run = run;
        for (var node = 1; node <= run.Swarm.InitialNodeCount; node++)
        {
            Nodes.Add(new NodeId(node));
        }

        Target = Plan(null);
        Formation = Target;
    }

    /// <summary>The planned nodes of the cluster.</summary>
    public List<NodeId> Nodes { get; } = [];

    /// <summary>The planned placement of the vnodes.</summary>
    public ShardMap Target { get; private set; }

    /// <summary>The placement of the vnodes when the cluster is formed.</summary>
    public ShardMap Formation { get; }

    /// <summary>The plan as a keeper reads it. Spare nodes are in it like nodes that have left.</summary>
    public KeeperPlan ForKeeper => _forKeeper ??= KeeperPlanOf(Target);

    /// <summary>The generation of each group, by its number; a missing one is 0.</summary>
    public IReadOnlyList<int> Generations { get; private set; } = [];

    /// <summary>All groups: the system's and the vnodes'.</summary>
    public IEnumerable<GroupId> Groups
    {
        get
        {
            yield return GroupId.System;
            for (var vnode = 0; vnode < _run.Swarm.VNodeCount; vnode++)
            {
                yield return GroupId.Of(new VNodeId(vnode));
            }
        }
    }

    /// <summary>The plan in the form that the product's grains read.</summary>
    internal Grains.Cluster.ClusterPlan Stored
    {
        get
        {
            var map = new ByteWriter();
            Target.Write(map);
            return new PlanContent
            {
                VNodeCount = Target.VNodeCount,
                ReplicaTarget = _run.Swarm.ReplicaCount,
                IsFormed = true,
                Nodes = [.. ForKeeper.Nodes.Select(static one => new PlanNode(one.Node.Value, one.Name, one.IsIn))],
                ShardMap = map.Written.ToArray(),
            }.ToStored();
        }
    }

    /// <summary>Takes over a plan from the simulated SQL database.</summary>
    internal void Adopt(PlanContent stored)
    {
        _forKeeper = stored.ForKeeper();
        (Target, Generations) = (_forKeeper.Target, stored.Generations);
        Nodes.Clear();
        Nodes.AddRange(stored.ListMembers());
    }

    /// <summary>Adds a node to the plan.</summary>
    public void Add(NodeId node)
    {
        if (!Nodes.Contains(node))
        {
            Nodes.Add(node);
            (Target, _forKeeper) = (Plan(Target), null);
        }
    }

    /// <summary>Removes a node from the plan.</summary>
    public void Remove(NodeId node)
    {
        if (Nodes.Remove(node))
        {
            (Target, _forKeeper) = (Plan(Target), null);
        }
    }

    /// <summary>Returns the tag that a node's disk gets if it needs one. Each start of the node has another one.
    /// </summary>
    public uint TagOf(int node, int life)
    {
        var draw = new SplitMix64(_run.World.Seed ^ ((ulong)node << 48) ^ ((ulong)life << 32));
        return (uint)draw.Next() | 1;
    }

    /// <summary>Returns the first configuration of a group.</summary>
    public Configuration FirstConfiguration(GroupId group)
    {
        var nodes = group.IsSystem ? SystemNodes() : Formation.ReplicasOf(group.VNode).ToArray();
        return new Configuration(nodes.Select(node => new Member(FirstReplica(group, node), node, MemberKind.Voter)));
    }

    /// <summary>Returns the id of a group's first replica on a node.</summary>
    public ReplicaId FirstReplica(GroupId group, NodeId node) =>
        new NodeIdentity(TagOf(node.Value, 1), IsFormed: true).Replica((uint)group.Value + 1);

    private KeeperPlan KeeperPlanOf(ShardMap target)
    {
        var zones = Zones();
        var nodes = Enumerable.Range(1, _run.Swarm.NodeCount).Select(static number => new NodeId(number))
            .Select(node => new KeeperNode(node, $"n{node}", Nodes.Contains(node), zones.GetValueOrDefault(node)));
        var plan = new KeeperPlan(target, _run.Swarm.ReplicaCount, [.. nodes]);
        return plan with
        {
            ExpectedNodes = _run.Swarm.ExpectedNodes,
            HealAfterMs = _run.Swarm.HealAfterMs ?? plan.HealAfterMs,
        };
    }

    private Dictionary<NodeId, string> Zones() =>
        _run.Swarm.Zones.Index().ToDictionary(static zone => new NodeId(zone.Index + 1), static zone => $"{zone.Item}");

    private NodeId[] SystemNodes()
    {
        var count = Math.Min(Configuration.VotersMax, _run.Swarm.InitialNodeCount);
        return [.. Enumerable.Range(1, count).Select(node => new NodeId(node))];
    }

    private ShardMap Plan(ShardMap? previous) => ShardPlanner.Plan(
        System.Runtime.InteropServices.CollectionsMarshal.AsSpan(Nodes),
        _run.Swarm.VNodeCount,
        _run.Swarm.ReplicaCount,
        previous,
        new NodeZones(Zones()));
}
