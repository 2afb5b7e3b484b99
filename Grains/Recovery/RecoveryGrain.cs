using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Recovery;

/// <summary>Runs a <see cref="ClusterRecovery"/>, and carries its calls through Orleans.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class RecoveryGrain(LocalNode local, ILogger<RecoveryGrain> log) : Grain, IRecoveryGrain, IRecoveryPorts
{
    private IPlanGrain Plans => GrainFactory.GetGrain<IPlanGrain>(0);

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

    public Task<byte[]> DescribeAsync(string node) => GrainOf(node).DescribeAsync();

    public Task SupersedeAsync(string node, int[] generations) => GrainOf(node).SupersedeAsync(generations);

    public Task<bool> RestartAsync(string node, byte[] order) => GrainOf(node).RestartAsync(order);

    private INodeRecoveryGrain GrainOf(string node) =>
        GrainFactory.GetGrain<INodeRecoveryGrain>(PinnedKey.Of("recovery", node));
}
