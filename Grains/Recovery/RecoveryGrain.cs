using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Recovery;

/// <summary>Runs a <see cref="ClusterRecovery"/>, and carries its calls to the nodes' grains.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class RecoveryGrain(LocalNode local, IGrainFactory grains, ILogger<RecoveryGrain> log)
    : Grain, IRecoveryGrain, IRecoveryPorts
{
    /// <summary>Limits the calls of a node without a silo. Orleans' response timeouts are shorter.</summary>
    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(10);

    private IPlanGrain Plans => grains.GetGrain<IPlanGrain>(0);

    public Task<RecoveryReply> RecoverAsync(string? confirmation) =>
        new ClusterRecovery(this, log).RecoverAsync(confirmation);

    public Task<ClusterPlan?> ReadPlanAsync() => Plans.ReadAsync();

    public Task<ErrorReply?> RaiseGenerationsAsync(Dictionary<int, int> generations) =>
        Plans.RaiseGenerationsAsync(generations);

    public async Task<List<string>> FindActiveAsync(ClusterPlan plan)
    {
        await local.Membership.Refresh();
        var members = local.Membership.CurrentSnapshot;
        return [.. plan.Nodes.Select(static node => node.Name).Where(name => members.Find(name) is not null)];
    }

    public Task<byte[]> DescribeAsync(string node) => GrainOf(node).DescribeAsync().WaitAsync(CallMax);

    public Task SupersedeAsync(string node, int[] generations) =>
        GrainOf(node).SupersedeAsync(generations).WaitAsync(CallMax);

    public Task<bool> RestartAsync(string node, byte[] order) => GrainOf(node).RestartAsync(order).WaitAsync(CallMax);

    private INodeRecoveryGrain GrainOf(string node) =>
        grains.GetGrain<INodeRecoveryGrain>(PinnedKey.Of("recovery", node));
}
