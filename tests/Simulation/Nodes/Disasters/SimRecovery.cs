using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Recovery;
using StoredPlan = TimeMachine.Grains.Cluster.ClusterPlan;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Connects one call of the product's <see cref="ClusterRecovery"/> to the simulated nodes and database.
/// </summary>
internal sealed class SimRecovery(DisasterCluster cluster) : IRecoveryPorts
{
    private const long TravelUsMax = 50_000;
    private const long PollUs = 20_000;
    private int _orderCount;

    /// <summary>After this many orders have reached nodes, the call is cut off as if its node had crashed.</summary>
    public int OrdersMax { get; init; } = int.MaxValue;

    public bool IsCutOff => _orderCount >= OrdersMax;

    /// <summary>Called with the groups whose generations the plan has raised.</summary>
    public Action<IEnumerable<GroupId>>? Raised { get; init; }

    /// <summary>Called when a node receives the order to restart a group.</summary>
    public Action<GroupId>? Ordered { get; init; }

    public Task<RecoveryReply> Start(string? confirmation) =>
        cluster.Run.Tasks.Start(() => new ClusterRecovery(this, NullLogger.Instance).RecoverAsync(confirmation));

    public Task<StoredPlan?> ReadPlanAsync() => Task.FromResult(cluster.Sql.Stored?.ToStored());

    public Task<ErrorReply?> RaiseGenerationsAsync(Dictionary<int, int> generations)
    {
        var raised = PlanGenerations.Raise(cluster.Sql.Stored!.ToStored(), generations, out var error);
        if (error is null)
        {
            cluster.Sql.Commit(raised.ToContent());
            Raised?.Invoke(generations.Keys.Select(static number => new GroupId(number)));
        }

        return Task.FromResult(error);
    }

    public Task<List<string>> FindActiveAsync(StoredPlan plan) =>
        Task.FromResult(cluster.Active.ConvertAll(static node => node.Name));

    public async Task<byte[]> DescribeAsync(string node) =>
        NodeRecovery.Describe((await ReachAsync(node)).Loop!).Encode();

    public async Task SupersedeAsync(string node, int[] generations)
    {
        var target = await ReachAsync(node);
        _orderCount++;
        NodeRecovery.RaiseGenerations(target.Loop!, generations);
        target.Turn();
    }

    public async Task<bool> RestartAsync(string node, byte[] order)
    {
        var target = await ReachAsync(node);
        var process = target.Loop!;
        var restart = GroupRestart.Decode(order)!;
        var endUs = cluster.World.NowUs + (NodeRecovery.RestartWaitMsMax * 1_000L);
        _orderCount++;
        Ordered?.Invoke(restart.Group);
        CheckSuperseded(restart);
        var isDone = false;
        while (!isDone && target.Loop == process && cluster.World.NowUs < endUs)
        {
            isDone = target.Core is not null && NodeRecovery.Restart(process, restart);
            target.Turn();
            await cluster.Run.Tasks.DelayAsync(PollUs);
        }

        return isDone;
    }

    private void CheckSuperseded(GroupRestart order)
    {
        if (cluster.Nodes.Find(node => node.Core?.Engine.GenerationOf(order.Group) < order.Generation) is { } old)
        {
            cluster.World.Violate("restart-early", $"group {order.Group} restarts before {old.Name} has superseded it");
        }
    }

    private async Task<SimNode> ReachAsync(string name)
    {
        await cluster.Run.Tasks.DelayAsync(cluster.Draws.Below(TravelUsMax));
        var node = cluster.Nodes.Single(each => each.Name == name);
        return node.Core is null || IsCutOff ? throw new TimeoutException($"{name} does not respond.") : node;
    }
}
