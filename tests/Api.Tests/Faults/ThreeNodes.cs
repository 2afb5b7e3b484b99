using TimeMachine.Core.Primitives;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Faults;

/// <summary>A cluster state that the node in memory cannot have: two planned nodes, and a third one that has not
/// joined. The nodes' health is fixed; the product's <see cref="PlanChange"/> decides all changes.</summary>
internal sealed class ThreeNodes : IClusterGrain
{
    private ClusterPlan _plan = PlanChange.Begin("node1", vnodeCount: 64, replicaTarget: 2);

    public ThreeNodes()
    {
        _plan = PlanChange.Register(_plan, "node2", joins: true, FeatureLevel.Newest);
        _plan = PlanChange.Register(_plan, "node3", joins: false, FeatureLevel.Newest);
    }

    /// <summary>The node that leads the system group; null for none.</summary>
    public string? SystemLeader { get; set; } = "node1";

    public int Level { get; set; } = FeatureLevel.Newest.Value;

    public List<(string Node, TimeSpan Duration)> Drains { get; } = [];

    public Task<ClusterView> DescribeAsync() => Task.FromResult(new ClusterView
    {
        VNodeCount = _plan.VNodeCount,
        ReplicaTarget = _plan.ReplicaTarget,
        SystemLeader = SystemLeader,
        FeatureLevel = Level,
        Nodes = [.. _plan.Nodes.Select(node => new Node
        {
            Id = node.Id,
            Name = node.Name,
            IsPlanned = node.IsIn,
            IsAlive = true,
            IsReady = true,
            Address = "127.0.0.1:11111",
        })],
        VNodes = [new VNode { Number = 0, Leader = "node1", Replicas = [new VNodeReplica("node1", true, 0)] }],
    });

    public Task<ClusterReply> ConfigureAsync(int vnodes, int replicas) =>
        Store(PlanChange.Configure(_plan, vnodes, replicas, out var error), error);

    public Task<ClusterReply> JoinAsync(string node) => Store(PlanChange.Join(_plan, node, out var error), error);

    public Task<ClusterReply> RemoveAsync(string node) => Store(PlanChange.Remove(_plan, node, out var error), error);

    public Task<ClusterReply> ForgetAsync(string node) => _plan.Find(node) is { IsIn: false } removed
        ? Store(PlanChange.Forget(_plan, removed.Id, _plan.Revision, out var error), error)
        : Store(_plan, new ErrorReply(ErrorCodes.NodeNotFound, "The plan has no such removed node."));

    public Task<HealthReply> CheckHealthAsync() => Task.FromResult(new HealthReply
    {
        Status = HealthColor.Red,
        Problems = [new ClusterProblem("vnodes_leaderless", "1 of 64 vnodes have no leader.", HealthColor.Red)],
        LeaderlessVNodes = [7],
        UnderReplicatedVNodes = [8, 9],
        DownNodes = ["node2"],
    });

    public Task<StopReply> CheckStopAsync(string node) => Task.FromResult(
        new StopReply { Error = Find(node), Reason = "1 vnodes would have no majority", EndangeredVNodes = [8] });

    public Task<ClusterReply> RecordBackupAsync() => Task.FromResult(new ClusterReply());

    public Task<ClusterReply> DrainAsync(string node, TimeSpan duration)
    {
        Drains.Add((node, duration));
        return Task.FromResult(new ClusterReply { Error = Find(node) });
    }

    /// <summary>Returns the product's error for a node that the plan does not have.</summary>
    private ErrorReply? Find(string node)
    {
        PlanChange.Join(_plan, node, out var error);
        return error;
    }

    private Task<ClusterReply> Store(ClusterPlan plan, ErrorReply? error)
    {
        _plan = plan;
        return Task.FromResult(new ClusterReply { Error = error });
    }
}
