using System.IO;
using System.Linq;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Cluster;

/// <summary>The cluster's plan, independent of how it is stored and sent. Each change returns the new plan, or the same
/// object if nothing changes.</summary>
public sealed record PlanContent
{
    /// <summary>Increases with every change that other nodes must see.</summary>
    public int Revision { get; init; }

    public int VNodeCount { get; init; }

    /// <summary>How many replicas each vnode should have once there are enough nodes.</summary>
    public int ReplicaTarget { get; init; }

    /// <summary>The node that forms the cluster.</summary>
    public string FormedBy { get; init; } = "";

    public bool IsFormed { get; init; }

    /// <summary>All nodes that have been in the plan and are not forgotten, ordered by id.</summary>
    public IReadOnlyList<PlanNode> Nodes { get; init; } = [];

    /// <summary>The ids of forgotten nodes, ascending. Old disks may still have them, so none is used again.</summary>
    public int[] ForgottenIds { get; init; } = [];

    /// <summary>The placement of the vnodes, in the format of docs/formats/shard-map.md.</summary>
    public byte[] ShardMap { get; init; } = [];

    /// <summary>A feature level that the cluster has reached.</summary>
    public int Level { get; init; }

    /// <summary>The <see cref="Generation"/> of each group, by its number; a missing one is 0.</summary>
    public int[] Generations { get; init; } = [];

    /// <summary>When the last backup was completed, in ms since 1970; 0 if there was none.</summary>
    public long BackedUpAtMs { get; init; }

    /// <summary>Decodes the placement of the vnodes.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a shard map: the plan's row was changed by hand.
    /// </exception>
    public ShardMap ReadMap() => Routing.ShardMap.TryRead(ShardMap, out var map) == ErrorCode.None
        ? map!
        : throw new InvalidDataException("The cluster's plan was written by a version that this one cannot read.");

    public NodeZones ReadZones() => new(Nodes.Where(static node => node.Zone is not null)
        .ToDictionary(static node => new NodeId(node.Id), static node => node.Zone!));

    /// <summary>Lists the nodes that should have replicas.</summary>
    public NodeId[] ListMembers() =>
        [.. Nodes.Where(static node => node.IsIn).Select(static node => new NodeId(node.Id))];

    public KeeperPlan ForKeeper() => new(
        ReadMap(),
        ReplicaTarget,
        [.. Nodes.Select(static node => new KeeperNode(new NodeId(node.Id), node.Name, node.IsIn, node.Zone))]);

    public PlanContent RaiseLevel(FeatureLevel level) =>
        level.Value <= Level ? this : this with { Level = level.Value, Revision = Revision + 1 };

    public PlanContent RecordBackup(long nowMs) => this with { BackedUpAtMs = nowMs, Revision = Revision + 1 };

    public PlanContent ConfirmFormed() => IsFormed ? this : this with { IsFormed = true, Revision = Revision + 1 };

    /// <summary>Adds a node under the next id. Its name must be new.</summary>
    public PlanContent AddNode(string name, bool isIn, string? zone = null)
    {
        var id = Math.Max(Nodes.Max(static node => node.Id), ForgottenIds.LastOrDefault()) + 1;
        return (this with { Nodes = [.. Nodes, new(id, name, isIn, zone)] }).PlaceVNodes();
    }

    /// <summary>Drops the nodes with some ids for good.</summary>
    public PlanContent Forget(IReadOnlyCollection<int> ids)
    {
        var forgotten = ForgottenIds.Union(ids).ToHashSet();
        if (forgotten.Count == ForgottenIds.Length)
        {
            return this;
        }

        var next = this with
        {
            Nodes = [.. Nodes.Where(node => !forgotten.Contains(node.Id))],
            ForgottenIds = [.. forgotten.Order()],
            Revision = Revision + 1,
        };
        return next.ListMembers().Length == ListMembers().Length ? next : next.PlaceVNodes();
    }

    /// <summary>Lets a known node join or leave.</summary>
    public PlanContent WithMembership(string name, bool isIn)
    {
        var nodes = Nodes.Select(node => node.Name == name ? node with { IsIn = isIn } : node).ToList();
        return nodes.SequenceEqual(Nodes) ? this : (this with { Nodes = nodes }).PlaceVNodes();
    }

    /// <summary>Raises the generations of some groups, given by their numbers.
    /// Returns null if the plan already has one of them, so that no two recoveries begin the same generation.</summary>
    public PlanContent? TryRaiseGenerations(IReadOnlyDictionary<int, int> generations)
    {
        if (generations.Any(next => next.Value <= Generations.ElementAtOrDefault(next.Key)))
        {
            return null;
        }

        var all = Enumerable.Range(0, VNodeCount + 1)
            .Select(group => generations.GetValueOrDefault(group, Generations.ElementAtOrDefault(group)));
        return this with { Generations = [.. all], Revision = Revision + 1 };
    }

    /// <summary>Returns the next revision, with the vnodes placed on the current members.</summary>
    public PlanContent PlaceVNodes()
    {
        var before = ShardMap.Length > 0 ? ReadMap() : null;
        var writer = new ByteWriter();
        ShardPlanner.Plan(ListMembers(), VNodeCount, ReplicaTarget, before, ReadZones()).Write(writer);
        return this with { Revision = Revision + 1, ShardMap = writer.Written.ToArray() };
    }
}
